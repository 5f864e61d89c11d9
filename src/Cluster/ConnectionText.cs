using System.Data.Common;
using System.Globalization;
using System.Text.RegularExpressions;
using Keelson.Base.Input;
using Keelson.Base.Net;
using Keelson.Remote;
using Keelson.Store;
using Keelson.StoreServer.Membership;

namespace Keelson.Cluster;

/// <summary>A connection string in the syntax of ADO.NET. No error repeats it whole: it may have a password.</summary>
internal sealed partial class ConnectionText
{
    private static readonly TimeSpan DefaultRetention = TimeSpan.FromHours(1);

    private readonly DbConnectionStringBuilder _values;
    private readonly List<string> _known = [];

    /// <exception cref="ArgumentException">The text describes no store.</exception>
    public ConnectionText(string? text)
    {
        _values = new DbConnectionStringBuilder { ConnectionString = text };
        if (_values.ContainsKey("Endpoints"))
        {
            Remote = ReadRemote();
        }
        else
        {
            Directory = TakePath("Directory") ?? throw new ArgumentException(
                "expected a connection string with Directory=./data or Endpoints=http://host:2379, found neither");
            if (EmptyBackupSetting().Match(text!) is { Success: true } empty)
            {
                throw new ArgumentException($"{empty.Groups["name"].Value}: expected a value, found none");
            }

            TakeSettings();
            Cluster = Take("Replicas") is { } count ? ReadCluster(ParseNumber("Replicas", count)) : null;
            if (Cluster is null && PeersFile.Read(Directory).Count > 0)
            {
                // The cluster would discard what was written to it alone.
                throw new IOException(
                    $"expected a standalone store in {Directory}, found a member of a cluster: add Replicas and "
                    + "Address, and shrink the cluster to one replica before you leave them out");
            }
        }

        if (_values.Count > 0)
        {
            string found = Remote?.Password is null
                ? string.Join(", ", _values.Keys.Cast<string>())
                : "another key. A password with a semicolon needs quotes";
            throw new ArgumentException(
                $"expected only {string.Join(", ", _known)} in this connection string, found {found}");
        }
    }

    /// <summary>Null unless the store is remote.</summary>
    public RemoteStoreOptions? Remote { get; }

    /// <summary>Null unless the store is replicated.</summary>
    public ClusterStoreOptions? Cluster { get; }

    public string Directory { get; } = "";

    public OrderedDictionary<StoreSetting, string> Settings { get; } = [];

    /// <summary>The options that the text alone describes.</summary>
    public StoreOptions Options =>
        Settings.Aggregate(new StoreOptions(), static (each, next) => next.Key.Set(each, next.Value));

    public static StoreOptions WithDefaultRetention(StoreOptions options) =>
        options.HasChosenRetention ? options : options with { HistoryRetention = DefaultRetention };

    /// <summary>ADO.NET drops a key without a value, such as that of a variable which is not set.</summary>
    [GeneratedRegex(@"(^|;)\s*(?<name>ContinuousBackup:\w+)\s*=\s*(;|$)", RegexOptions.IgnoreCase)]
    private static partial Regex EmptyBackupSetting();

    private void TakeSettings()
    {
        foreach (StoreSetting setting in StoreSetting.All)
        {
            if (Take(setting.Name) is not { } text)
            {
                continue;
            }

            // A program's configuration takes 30 for days, as .NET does, which nobody expects here.
            if (Parse(setting.Name, text, each => setting.Get(setting.Set(new StoreOptions(), each))) is TimeSpan)
            {
                ParseTime(setting.Name, text);
            }

            Settings.Add(setting, text);
        }
    }

    private static T Parse<T>(string name, string text, Func<string, T> parse)
    {
        try
        {
            return parse(text);
        }
        catch (Exception exception) when (exception is FormatException or OverflowException)
        {
            throw new ArgumentException($"{name}: {exception.Message}, found \"{text}\"", exception);
        }
    }

    private static int ParseNumber(string name, string text) =>
        int.TryParse(text, CultureInfo.InvariantCulture, out int number)
            ? number
            : throw new ArgumentException($"{name}: expected a number, found \"{text}\"");

    private static TimeSpan ParseTime(string name, string text) => DurationText.Parse(text)
        ?? throw new ArgumentException($"{name}: expected {DurationText.Expected}, found \"{text}\"");

    private static Uri ParseAddress(string name, string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out Uri? address) && address.Scheme is "http" or "https"
            ? address
            : throw new ArgumentException($"{name}: expected an address such as http://host:2379, found \"{text}\"");

    /// <summary>The store checks the text, which may have any of etcdctl's forms.</summary>
    private static Uri ParseEndpoint(string text) =>
        Uri.TryCreate(text, UriKind.RelativeOrAbsolute, out Uri? address)
            ? address
            : StoreDialer.Parse(text, isSecure: false) ?? ParseAddress("Endpoints", text);

    private RemoteStoreOptions ReadRemote()
    {
        string[] endpoints = Take("Endpoints")!.Split(',', StringSplitOptions.TrimEntries);
        var options = new RemoteStoreOptions
        {
            Endpoints = [.. endpoints.Select(ParseEndpoint)],
            User = Take("User") ?? Take("Username") ?? Take("User ID"),
            Password = Take("Password"),
            Authority = TakePath("Authority"),
            Certificate = TakePath("Certificate"),
            Key = TakePath("Key"),
        };
        return Take("Timeout") is { } timeout ? options with { Timeout = ParseTime("Timeout", timeout) } : options;
    }

    private ClusterStoreOptions ReadCluster(int count) => new()
    {
        Directory = Directory,
        Store = Options,
        Settings = Settings,
        DefaultRetention = DefaultRetention,
        QuotaBytes = Take("QuotaBytes") is { } quota ? Parse("QuotaBytes", quota, StoreSetting.Size) : null,
        Replicas = new ClusterReplicas(Take("Address") ?? "", count)
        {
            Ordinal = Take("Ordinal") is { } ordinal ? ParseNumber("Ordinal", ordinal) : null,
        },
        Listen = Take("Listen") is { } listen ? ParseAddress("Listen", listen) : null,
        Clients = Take("Clients") is { } clients ? ParseAddress("Clients", clients) : null,
        Certificates = (TakePath("Certificate"), TakePath("Key"), TakePath("Authority")) switch
        {
            (null, null, null) => null,
            ({ } certificate, { } key, { } authority) => new ClusterCertificates(certificate, key, authority),
            _ => throw new ArgumentException("expected Certificate, Key and Authority together, found some of them"),
        },
    };

    private string? TakePath(string name)
    {
        string? path = Take(name);
        return PathText.FindUnexpanded(name, path ?? "") is { } error ? throw new ArgumentException(error) : path;
    }

    private string? Take(string name)
    {
        _known.Add(name);
        _values.TryGetValue(name, out object? value);
        _values.Remove(name);
        return (string?)value;
    }
}
