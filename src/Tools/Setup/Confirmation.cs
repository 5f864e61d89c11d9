using Keelson.Tools.Processes;

namespace Keelson.Tools.Setup;

/// <summary>Asks the person at the terminal before a step that loses something.</summary>
/// <param name="IsGiven">Whether the command line has agreed already.</param>
internal sealed record Confirmation(bool IsGiven)
{
    public const string Flag = "--yes";

    private static bool HasTerminal => !Console.IsInputRedirected && !Console.IsOutputRedirected;

    /// <summary>Without a terminal, the command itself counts as consent, unless its input begins with a no.</summary>
    /// <exception cref="IOException">The person does not agree.</exception>
    public async Task AskAsync(string question, CancellationToken stop)
    {
        bool agrees = IsGiven || (HasTerminal ? await ReadConsentAsync(question, stop) : !IsRefusedByInput());
        if (!agrees)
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

        await AskAsync($"Note that {loss}. Continue?", stop);
    }

    private static bool IsRefusedByInput() =>
        Console.IsInputRedirected && WaitingInput.PeekLine().Trim().ToUpperInvariant() is "N" or "NO";

    private static async Task<bool> ReadConsentAsync(string question, CancellationToken stop)
    {
        await Console.Out.WriteAsync($"{question} [y/N] ", CancellationToken.None);
        string? reply = await Task.Run(Console.ReadLine, CancellationToken.None).WaitAsync(stop);
        return reply?.Trim().ToUpperInvariant() is "Y" or "YES";
    }
}
