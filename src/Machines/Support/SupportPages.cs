using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.RegularExpressions;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Local.Life;
using Keelson.Hosting.Text;
using Keelson.Machines.Installation;
using Keelson.NodeAgent.Files;

namespace Keelson.Machines.Support;

/// <summary>What a machine tells a master's operator of itself (docs/formats/machine-requests.md).</summary>
internal sealed partial class SupportPages(string directory, TimeProvider time)
{
    public const string Root = "support";
    public const string AboutPath = $"{Root}/{About}";
    public const int LinesMax = 10_000;

    private const string About = "about";
    private const string Log = "log";
    private const string Whole = "all";
    private const int LogBytesMax = 2 << 20;

    private static readonly TimeSpan JournalTimeout = TimeSpan.FromSeconds(20);

    /// <param name="age">Of the oldest line; zero for any. The machine's own clock decides, which may be wrong.</param>
    /// <param name="isWhole">Whether it has the lines of all programs and of the kernel.</param>
    public static string LogPath(int lines, TimeSpan age, bool isWhole) =>
        $"{Root}/{Log}/{lines}/{(long)age.TotalSeconds}/{(isWhole ? Whole : "own")}";

    /// <summary>Null for an unknown path.</summary>
    /// <exception cref="IOException">The journal or the machine's record cannot be read.</exception>
    public async Task<byte[]?> RespondAsync(string path, CancellationToken cancellation) => path.Split('/') switch
    {
        [Root, About] => Encoding.UTF8.GetBytes(Redaction.HideForms(Describe())),
        [Root, Log, var count, var age, var scope]
            when uint.TryParse(count, NumberStyles.None, CultureInfo.InvariantCulture, out uint lines)
                && uint.TryParse(age, NumberStyles.None, CultureInfo.InvariantCulture, out uint seconds) =>
            KeepEnd(Redaction.HideForms(await ReadJournalAsync(lines, seconds, scope == Whole, cancellation))),
        _ => null,
    };

    /// <summary>The last whole lines that fit into one response.</summary>
    internal static byte[] KeepEnd(string log)
    {
        ReadOnlySpan<byte> bytes = Encoding.UTF8.GetBytes(log);
        if (bytes.Length <= LogBytesMax)
        {
            return [.. bytes];
        }

        bytes = bytes[^LogBytesMax..];
        return [.. "-- Earlier lines did not fit. --\n"u8, .. bytes[(bytes.IndexOf((byte)'\n') + 1)..]];
    }

    /// <summary>The further lines of one message are indented, and keep their order.</summary>
    internal static string Unreverse(string log) => string.Concat(Entry().Split(log).Reverse());

    [GeneratedRegex(@"(?<=\n)(?=\S)")]
    private static partial Regex Entry();

    private async Task<string> ReadJournalAsync(uint lines, uint seconds, bool isWhole, CancellationToken cancellation)
    {
        if (!Systemctl.IsRunning)
        {
            throw new IOException("it has no systemd, and so no journal; Keelson logs to its standard error there");
        }

        // With --since, some releases of journalctl count lines from the oldest, unless they print in reverse.
        List<string> words = [$"--lines={Math.Min(lines, LinesMax)}", "--reverse", "--output=short-iso", "--utc"];
        words.AddRange(seconds > 0 ? [$"--since=-{seconds}s"] : []);
        words.AddRange(isWhole ? [] : ["--unit=keelson*", "--unit=containerd.service"]);
        var journal = new Tool("journalctl", time) { Timeout = JournalTimeout };
        return Unreverse(await journal.RunAsync([.. words], cancellation));
    }

    private string Describe()
    {
        IReadOnlyList<SettingValue> settings = MachineLife.In(directory).Read().LastValues ?? [];
        IEnumerable<string[]> rows = settings.Select(static each => new[] { each.Name, each.Value, each.Source });
        return $"""
            keelson       {ProgramVersion.Text}
            system        {RuntimeInformation.OSDescription}
            kernel        {Environment.OSVersion.Version} on {RuntimeInformation.OSArchitecture}
            processors    {Environment.ProcessorCount}
            clock         {time.GetUtcNow():u}

            {string.Join('\n', TextColumns.Align([["NAME", "VALUE", "SOURCE"], .. rows]))}

            """;
    }
}
