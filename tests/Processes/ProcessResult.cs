namespace Keelson.Processes;

/// <summary>The exit code and the output of a program that has ended.</summary>
public sealed record ProcessResult(int ExitCode, string Output, string Errors)
{
    public bool Succeeded => ExitCode == 0;

    /// <summary>Standard output, then standard error.</summary>
    public string Text => Output + Errors;

    /// <summary>Returns the standard output.</summary>
    /// <exception cref="IOException">The program failed; the message has what it printed.</exception>
    public string RequireSuccess() =>
        Succeeded ? Output : throw new IOException($"expected the exit code 0, found {ExitCode}:\n{Errors}\n{Output}");
}
