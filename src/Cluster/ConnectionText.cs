using System.Data.Common;
using System.Globalization;
using Keelson.Base.Input;
using Keelson.Remote;
using Keelson.StoreServer.Membership;

namespace Keelson.Cluster;

/// <summary>A connection string in the syntax of ADO.NET. No error repeats it whole: it may have a password.</summary>
internal sealed class ConnectionText
{
    private const string Forever = "forever";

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
            HistoryRetention = Take("HistoryRetention") switch
            {
                null => TimeSpan.FromHours(1),
                var word when word.Equals(Forever, StringComparison.OrdinalIgnoreCase) => null,
                var time => ParseTime("HistoryRetention", time),
            };
            Cluster = Take("Replicas") is { } count ? ReadCluster(ParseNumber("Replicas", count)) : null;
            if (Cluster is null && PeersFile.Read(Directory).Count > 0)
            {
                // The cluster would discard what was written to it alone.
                throw new IOException(
                    $"expected a store of its own in {Directory}, found a member of a cluster: add Replicas and "
                    + "Address, and shrink the cluster to one replica before you leave them out");
            }
        }

        if (_values.Count > 0)
        {
            string found = Remote?.Password is null
                ? string.Join(", ", _values.Keys.Cast<string>())
                : "more. A password with a semicolon needs quotes";
            throw new ArgumentException(
                $"expected only {string.Join(", ", _known)} in this connection string, found {found}");
        }
    }

    /// <summary>Null unless the store is remote.</summary>
    public RemoteStoreOptions? Remote { get; }

    /// <summary>Null unless the store is replicated.</summary>
    public ClusterStoreOptions? Cluster { get; }

    public string Directory { get; } = "";

    public TimeSpan? HistoryRetention { get; }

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

    private RemoteStoreOptions ReadRemote()
    {
        string[] endpoints = Take("Endpoints")!.Split(',', StringSplitOptions.TrimEntries);
        var options = new RemoteStoreOptions
        {
            Endpoints = [.. endpoints.Select(static each => ParseAddress("Endpoints", each))],
            User = Take("User"),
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
        HistoryRetention = HistoryRetention,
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
