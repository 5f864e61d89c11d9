using Keelson.Base.Input;

namespace Keelson.Store;

/// <summary>
/// One of the <see cref="StoreOptions"/> as text, under the same name in a program's configuration and in a connection
/// string. They are written out, because the binder of .NET would need reflection.
/// </summary>
/// <param name="Get">The value, or something that follows from it.</param>
/// <param name="Set">Throws a FormatException or an OverflowException for a text that is no value.</param>
internal sealed record StoreSetting(
    string Name, Func<StoreOptions, object?> Get, Func<StoreOptions, string, StoreOptions> Set)
{
    private const string Backup = nameof(StoreOptions.ContinuousBackup) + ":";
    private const string Forever = "forever";

    private static readonly StoreOptions Defaults = new();
    private static readonly ContinuousBackupOptions NoBackup = new("");

    public static StoreSetting HistoryRetention { get; } = new(
        nameof(StoreOptions.HistoryRetention),
        static options => options.HasChosenRetention ? (object?)options.HistoryRetention ?? Forever : null,
        static (options, text) => options with { HistoryRetention = TimeOrNull(text) });

    /// <summary>The memory comes last, since it limits what the others have set.</summary>
    public static IReadOnlyList<StoreSetting> All { get; } =
    [
        HistoryRetention,
        new(
            nameof(StoreOptions.RequestBytesMax),
            static options => options.RequestBytesMax,
            static (options, text) => options with { RequestBytesMax = SmallSize(text) }),
        new(
            nameof(StoreOptions.TransactionOperationsMax),
            static options => options.TransactionOperationsMax,
            static (options, text) => options with { TransactionOperationsMax = Number(text) }),
        new(
            nameof(StoreOptions.WaitingBytesMax),
            static options => options.WaitingBytesMax,
            static (options, text) => options with { WaitingBytesMax = Size(text) }),
        new(
            nameof(StoreOptions.TreeCacheBytesMax),
            static options => options.TreeCacheBytesMax,
            static (options, text) => options with { TreeCacheBytesMax = Size(text) }),
        new(
            nameof(StoreOptions.ValueCacheBytesMax),
            static options => options.ValueCacheBytesMax,
            static (options, text) => options with { ValueCacheBytesMax = Size(text) }),
        new(
            nameof(StoreOptions.TailBytesMax),
            static options => options.TailBytesMax,
            static (options, text) => options with { TailBytesMax = Size(text) }),
        new(
            nameof(StoreOptions.LogSegmentBytes),
            static options => options.LogSegmentBytes,
            static (options, text) => options with { LogSegmentBytes = SmallSize(text) }),
        new(
            nameof(StoreOptions.HistoryFilesMax),
            static options => options.HistoryFilesMax,
            static (options, text) => options with { HistoryFilesMax = Number(text) }),
        new(
            nameof(StoreOptions.LeaseTtlSecondsMin),
            static options => options.LeaseTtlSecondsMin,
            static (options, text) => options with { LeaseTtlSecondsMin = Number(text) }),
        new(
            nameof(StoreOptions.ScrubInterval),
            static options => options.ScrubInterval,
            static (options, text) => options with { ScrubInterval = TimeOrNull(text) }),
        new(
            nameof(StoreOptions.WatchProgressInterval),
            static options => options.WatchProgressInterval,
            static (options, text) => options with { WatchProgressInterval = Time(text) }),
        new(
            nameof(StoreOptions.LocalAccess),
            static options => options.LocalAccess,
            static (options, text) => options with { LocalAccess = Access(text) }),
        new(
            Backup + nameof(ContinuousBackupOptions.Directory),
            static options => (object?)BackupOf(options).Target ?? BackupOf(options).Directory,
            static (options, text) =>
                options with { ContinuousBackup = BackupOf(options) with { Directory = PathOf(text), Target = null } }),
        new(
            Backup + nameof(ContinuousBackupOptions.KeyFile),
            static options => BackupOf(options).KeyFile,
            static (options, text) =>
                options with { ContinuousBackup = BackupOf(options) with { KeyFile = PathOf(text) } }),
        new(
            Backup + nameof(ContinuousBackupOptions.Retention),
            static options => BackupOf(options).Retention,
            static (options, text) =>
                options with { ContinuousBackup = BackupOf(options) with { Retention = Time(text) } }),
        new(
            "MemoryBytes",
            static options => options.Tuning.ResponseBytesMax,
            static (options, text) => options.Within(Memory(text))),
    ];

    /// <summary>Whether options have what a text alone would set.</summary>
    public bool Holds(StoreOptions options, string text) => Equals(Get(options), Get(Set(Defaults, text)));

    public bool IsSetIn(StoreOptions options) => !Equals(Get(options), Get(Defaults));

    public static long Size(string text) =>
        SizeText.Parse(text) ?? throw new FormatException($"expected {SizeText.Expected}");

    public static string PathOf(string text) =>
        PathText.FindUnexpanded("it", text) is { } error ? throw new FormatException(error) : text;

    public static TimeSpan? TimeOrNull(string text) =>
        text.Length == 0 || text.Equals(Forever, StringComparison.OrdinalIgnoreCase) ? null : Time(text);

    private static ContinuousBackupOptions BackupOf(StoreOptions options) => options.ContinuousBackup ?? NoBackup;

    private static int SmallSize(string text) =>
        Size(text) is >= 0 and <= int.MaxValue and var size
            ? (int)size
            : throw new FormatException("expected under 2GiB");

    private static long Memory(string text) =>
        Size(text) is >= 1 << 20 and var size ? size : throw new FormatException("expected a size such as 512MiB");

    /// <summary>Enum.Parse would also take numbers and lists.</summary>
    private static LocalAccessMode Access(string text) => text.ToUpperInvariant() switch
    {
        "NONE" => LocalAccessMode.None,
        "READ" => LocalAccessMode.Read,
        "READWRITE" => LocalAccessMode.ReadWrite,
        _ => throw new FormatException("expected None, Read or ReadWrite"),
    };

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    /// <summary>The other forms of .NET mean what they do in the rest of a program's configuration.</summary>
    private static TimeSpan Time(string text) => DurationText.Parse(text)
        ?? (TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out TimeSpan time)
            ? time
            : throw new FormatException($"expected {DurationText.Expected}"));
}
