using Keelson.Store.Host.Diagnostics;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Keelson.Store;

/// <summary>
/// The section <c>Keelson</c> of a program's configuration, for every way to add a store. A setting takes effect, or is
/// refused, or gives way to the program's own choice with a warning.
/// </summary>
internal sealed class StoreSection
{
    public const string DirectoryName = "Directory";
    public const string InMemoryName = "InMemory";

    private const string Name = "Keelson";
    private const string Inner = "Store:";

    private readonly Dictionary<string, string> _values = new(StringComparer.OrdinalIgnoreCase);
    private readonly ILogger? _logger;

    public StoreSection(IServiceProvider services)
    {
        _logger = services.GetService<ILoggerFactory>()?.CreateLogger(StoreLog.Category);
        IConfigurationSection? section = services.GetService<IConfiguration>()?.GetSection(Name);
        foreach ((string name, string? value) in section?.AsEnumerable(makePathsRelative: true) ?? [])
        {
            if (value is not null)
            {
                _values[name] = value;
            }
        }
    }

    /// <summary>The options that the section and the overrides describe.</summary>
    /// <exception cref="InvalidOperationException">A name or a value is wrong.</exception>
    public StoreOptions Options => Apply(new StoreOptions());

    /// <summary>Changes what the section sets, and leaves the rest.</summary>
    /// <exception cref="InvalidOperationException">A name or a value is wrong.</exception>
    public StoreOptions Apply(StoreOptions options) => Apply(options, StoreSetting.All);

    /// <summary>The settings of a connection string, which replace those of the same names.</summary>
    public IReadOnlyDictionary<StoreSetting, string>? Overrides { get; init; }

    /// <summary>Drops a setting that its reader applies by itself.</summary>
    public void Remove(string name) => _values.Remove(name);

    /// <summary>Adds the settings for which the program has chosen nothing.</summary>
    /// <exception cref="InvalidOperationException">A name or a value is wrong.</exception>
    public StoreOptions Complete(StoreOptions chosen) =>
        Apply(chosen, StoreSetting.All.Where(each => !each.IsSetIn(chosen)));

    private StoreOptions Apply(StoreOptions options, IEnumerable<StoreSetting> settings)
    {
        if (UnknownNames.FirstOrDefault(IsOurs) is { } unknown)
        {
            throw new InvalidOperationException(
                $"expected one of {string.Join(", ", StoreSetting.All.Select(static each => each.Name))} in "
                + $"{Name}:Store, found {Name}:{unknown}");
        }

        foreach (StoreSetting setting in settings)
        {
            if (Overrides?.GetValueOrDefault(setting) is { } chosen)
            {
                options = setting.Set(options, chosen);
            }
            else
            {
                Read(NameOf(setting), text => options = setting.Set(options, text));
            }
        }

        return options;
    }

    /// <summary>Passes a value on, if the section has it.</summary>
    /// <exception cref="InvalidOperationException">The value is wrong.</exception>
    public void Read(string name, Action<string> take)
    {
        if (!_values.TryGetValue(name, out string? text))
        {
            return;
        }

        try
        {
            take(text);
        }
        catch (Exception exception) when (exception is FormatException or OverflowException)
        {
            throw new InvalidOperationException(
                $"Failed to convert configuration value '{text}' at '{Name}:{name}': {exception.Message}", exception);
        }
    }

    /// <summary>Refuses settings that a store lacks because it is remote, or was opened without them.</summary>
    /// <exception cref="InvalidOperationException">There is one.</exception>
    public static void RequireInEffect(StoreOptions wanted, IKeelsonStore store)
    {
        // Tests replace a program's store by one in memory, and a wrapper does not show its options.
        if (store is not (IServerStore or IConfiguredStore { Directory: not "" }))
        {
            return;
        }

        StoreOptions found = (store as IConfiguredStore)?.Options ?? new StoreOptions();
        // The last one is named, since the memory also changes those before it.
        if (StoreSetting.All.LastOrDefault(
            each => each != StoreSetting.HistoryRetention && each.IsSetIn(wanted) && !each.IsSetIn(found)) is { } lost)
        {
            string cure = store is IServerStore
                ? "is remote: remove the setting, and configure its servers"
                : "was opened without it: put it into that store's connection string or options";
            throw new InvalidOperationException($"expected {Name}:{Inner}{lost.Name} to apply, but the store {cure}");
        }
    }

    /// <summary>Logs what the section has, and the store that the program uses has not.</summary>
    /// <param name="store">Null for a remote one.</param>
    /// <param name="isCompacted">Whether the host applies the section's retention by itself.</param>
    public void WarnOfUnused(IConfiguredStore? store, bool isCompacted = false)
    {
        List<string> unused = [.. UnknownNames];
        foreach (StoreSetting setting in StoreSetting.All.Except(isCompacted ? [StoreSetting.HistoryRetention] : []))
        {
            Read(NameOf(setting), text =>
            {
                if (store is null || !setting.Holds(store.Options, text))
                {
                    unused.Add(setting.Name);
                }
            });
        }

        if (store is not { Directory: "" })
        {
            if (_values.GetValueOrDefault(DirectoryName) is { } directory && directory != store?.Directory)
            {
                unused.Add(DirectoryName);
            }

            if (bool.TryParse(_values.GetValueOrDefault(InMemoryName), out bool isInMemory) && isInMemory)
            {
                unused.Add(InMemoryName);
            }
        }

        if (unused.Count > 0)
        {
            _logger?.UnusedSettings(string.Join(", ", unused));
        }
    }

    private string NameOf(StoreSetting setting) =>
        _values.ContainsKey(Inner + setting.Name) ? Inner + setting.Name : setting.Name;

    private IEnumerable<string> UnknownNames => _values.Keys.Where(name => _values[name].Length > 0).Except(
        [
            DirectoryName, InMemoryName,
            .. StoreSetting.All.SelectMany(static each => new[] { each.Name, Inner + each.Name }),
        ],
        StringComparer.OrdinalIgnoreCase);

    /// <summary>Programs keep settings of their own beside ours, such as a connection string.</summary>
    private static bool IsOurs(string name) => name.StartsWith(Inner, StringComparison.OrdinalIgnoreCase);
}
