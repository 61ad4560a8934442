// Quotes the arguments of every command that the project prints for the user to copy.

/**
 * Returns the shell in which the user probably typed the command. Windows does not name it, but Git Bash sets MSYSTEM,
 * and PowerShell adds a folder in the user's profile to PSModulePath. A browser has no `process`.
 */
export function shellOf({ platform, env } = globalThis.process ?? {}) {
  if (platform !== 'win32' || env.MSYSTEM !== undefined) return 'posix';
  const { PSModulePath: folders = '', USERPROFILE: profile } = env;
  return profile !== undefined && folders.toLowerCase().includes(profile.toLowerCase())
    ? 'powershell'
    : 'cmd';
}

/**
 * Quotes `text`, if necessary, so that the shell passes it on as one unchanged argument. PowerShell and cmd.exe get the
 * same form wherever one works in both, because `shellOf` can confuse them.
 */
export function shellWord(text, shell = shellOf()) {
  if (/^[\w./:-]+$/.test(text)) return text;
  if (shell === 'posix') return /^\w[\w./:,=-]*$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
  if (shell === 'cmd') return cmdWord(text);
  // PowerShell also treats typographic quotes as quotes.
  return /[$`"“”„]/.test(text) ? `'${text.replace(/['‘’‚‛]/g, '$&$&')}'` : `"${text}"`;
}

/** Formats an option with its value. A value that starts with a dash needs `=`, or it would be read as an option. */
export function shellOption(option, value, shell = shellOf()) {
  return `${option}${value.startsWith('-') ? '=' : ' '}${shellWord(value, shell)}`;
}

/**
 * cmd.exe expands %NAME% even in quotes, so each percent sign is escaped outside them. The program then splits the
 * command line itself, and treats backslashes before a quote as escapes.
 */
function cmdWord(text) {
  const quoted = (part) => `"${part.replace(/\\+(?="|$)/g, '$&$&').replaceAll('"', '""')}"`;
  return text.split('%').map(quoted).join('^%');
}
