namespace Keelson.Tools.Setup;

/// <summary>Asks the person at the terminal before a step that loses something.</summary>
/// <param name="IsGiven">Whether the command line has agreed already.</param>
internal sealed record Confirmation(bool IsGiven)
{
    public const string Flag = "--yes";

    private static bool HasTerminal => !Console.IsInputRedirected && !Console.IsOutputRedirected;

    /// <summary>Without a terminal, the command itself counts as consent.</summary>
    /// <exception cref="IOException">The person does not agree.</exception>
    public async Task AskAsync(string question, CancellationToken stop)
    {
        if (IsGiven || !HasTerminal)
        {
            return;
        }

        await Console.Out.WriteAsync($"{question} [y/N] ", CancellationToken.None);
        string? reply = await Task.Run(Console.ReadLine, CancellationToken.None).WaitAsync(stop);
        if (reply?.Trim().ToUpperInvariant() is not ("Y" or "YES"))
        {
            throw new IOException("not confirmed, so nothing was changed");
        }
    }

    /// <summary>For a loss that the command does not spell out, and that a script must therefore agree to.</summary>
    /// <exception cref="IOException">Nobody agrees.</exception>
    public async Task RequireAsync(string loss, CancellationToken stop)
    {
        if (!IsGiven && !HasTerminal)
        {
            throw new IOException($"{loss}. Nothing was changed: add {Flag} if that is meant");
        }

        await AskAsync($"Note that {loss}. Go on?", stop);
    }
}
