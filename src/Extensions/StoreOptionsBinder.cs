using Keelson.Base.Input;
using Keelson.Store;
using Microsoft.Extensions.Configuration;

namespace Keelson.Extensions;

/// <summary>
/// Reads options from configuration. The properties are written out, because the binder of .NET would need reflection
/// for a record's.
/// </summary>
internal static class StoreOptionsBinder
{
    private const string Inner = nameof(KeelsonStoreOptions.Store) + ":";
    private const string Backup = Inner + nameof(StoreOptions.ContinuousBackup) + ":";

    private static readonly Dictionary<string, Action<KeelsonStoreOptions, string>> Setters = new()
    {
        [nameof(KeelsonStoreOptions.Directory)] = static (options, text) => options.Directory = PathOf(text),
        [nameof(KeelsonStoreOptions.InMemory)] = static (options, text) => options.InMemory = bool.Parse(text),
        [nameof(KeelsonStoreOptions.HistoryRetention)] = static (options, text) =>
            options.HistoryRetention = TimeOrNull(text),
        [Inner + nameof(StoreOptions.RequestBytesMax)] = static (options, text) =>
            options.Store = options.Store with { RequestBytesMax = checked((int)Size(text)) },
        [Inner + nameof(StoreOptions.TransactionOperationsMax)] = static (options, text) =>
            options.Store = options.Store with { TransactionOperationsMax = Int(text) },
        [Inner + nameof(StoreOptions.WaitingBytesMax)] = static (options, text) =>
            options.Store = options.Store with { WaitingBytesMax = Size(text) },
        [Inner + nameof(StoreOptions.TreeCacheBytesMax)] = static (options, text) =>
            options.Store = options.Store with { TreeCacheBytesMax = Size(text) },
        [Inner + nameof(StoreOptions.ValueCacheBytesMax)] = static (options, text) =>
            options.Store = options.Store with { ValueCacheBytesMax = Size(text) },
        [Inner + nameof(StoreOptions.TailBytesMax)] = static (options, text) =>
            options.Store = options.Store with { TailBytesMax = Size(text) },
        [Inner + nameof(StoreOptions.LogSegmentBytes)] = static (options, text) =>
            options.Store = options.Store with { LogSegmentBytes = checked((int)Size(text)) },
        [Inner + nameof(StoreOptions.HistoryFilesMax)] = static (options, text) =>
            options.Store = options.Store with { HistoryFilesMax = Int(text) },
        [Inner + nameof(StoreOptions.LeaseTtlSecondsMin)] = static (options, text) =>
            options.Store = options.Store with { LeaseTtlSecondsMin = Long(text) },
        [Inner + nameof(StoreOptions.HistoryRetention)] = static (options, text) =>
            options.Store = options.Store with { HistoryRetention = TimeOrNull(text) },
        [Inner + nameof(StoreOptions.ScrubInterval)] = static (options, text) =>
            options.Store = options.Store with { ScrubInterval = TimeOrNull(text) },
        [Inner + nameof(StoreOptions.WatchProgressInterval)] = static (options, text) =>
            options.Store = options.Store with { WatchProgressInterval = Time(text) },
        [Backup + nameof(ContinuousBackupOptions.Directory)] = static (options, text) =>
            SetBackup(options, backup => backup with { Directory = PathOf(text), Target = null }),
        [Backup + nameof(ContinuousBackupOptions.KeyFile)] = static (options, text) =>
            SetBackup(options, backup => backup with { KeyFile = PathOf(text) }),
        [Backup + nameof(ContinuousBackupOptions.Retention)] = static (options, text) =>
            SetBackup(options, backup => backup with { Retention = Time(text) }),
    };

    /// <summary>Changes what the section sets, and leaves the rest.</summary>
    /// <exception cref="InvalidOperationException">A value is not of its property's type.</exception>
    public static void Bind(KeelsonStoreOptions options, IConfigurationSection section)
    {
        foreach ((string name, Action<KeelsonStoreOptions, string> set) in Setters)
        {
            if (section[name] is { } text)
            {
                Set(options, set, text, $"{section.Path}:{name}");
            }
        }
    }

    private static void Set(
        KeelsonStoreOptions options, Action<KeelsonStoreOptions, string> set, string text, string path)
    {
        try
        {
            set(options, text);
        }
        catch (Exception exception) when (exception is FormatException or OverflowException)
        {
            throw new InvalidOperationException(
                $"Failed to convert configuration value '{text}' at '{path}': {exception.Message}", exception);
        }
    }

    private static void SetBackup(
        KeelsonStoreOptions options, Func<ContinuousBackupOptions, ContinuousBackupOptions> change) =>
        options.Store = options.Store with { ContinuousBackup = change(options.Store.ContinuousBackup ?? new("")) };

    private static int Int(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    private static long Long(string text) => long.Parse(text, CultureInfo.InvariantCulture);

    private static long Size(string text) =>
        SizeText.Parse(text) ?? throw new FormatException($"expected {SizeText.Expected}");

    private static string PathOf(string text) =>
        PathText.FindUnexpanded("it", text) is { } error ? throw new FormatException(error) : text;

    /// <summary>The other forms of .NET mean what they do in the rest of a program's configuration.</summary>
    private static TimeSpan Time(string text) => DurationText.Parse(text)
        ?? (TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out TimeSpan time)
            ? time
            : throw new FormatException($"expected {DurationText.Expected}"));

    private static TimeSpan? TimeOrNull(string text) =>
        text.Length == 0 || text.Equals("forever", StringComparison.OrdinalIgnoreCase) ? null : Time(text);
}
