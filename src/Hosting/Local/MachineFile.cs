using System.Text.Json.Serialization;
using Keelson.Base.Codec;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Local.Life;

namespace Keelson.Hosting.Local;

/// <summary>What a <see cref="MachineRecord"/> says of a cluster of several machines.</summary>
internal sealed record MachineFile
{
    /// <summary>False for a machine that is only a node, or an arbiter.</summary>
    public required bool IsMaster { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsArbiter { get; init; }

    /// <summary>Set up by <c>keelson join</c>; otherwise it founded its cluster with <c>keelson up</c>.</summary>
    public required bool HasJoined { get; init; }

    /// <summary>The name of the machine's node, and of its member of the store.</summary>
    public required string Name { get; init; }

    /// <summary>The IP address by which the others reach it. Release 3 stored it as it was typed.</summary>
    public required string Address { get; init => field = IPText.Expand(value); }

    /// <summary>
    /// The address that the machine was given, and to which it returns as soon as it has that address again.
    /// Null behind NAT, where the address is never its own.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? PreferredAddress { get; init; }

    /// <summary>The master accepts other machines, but has found no address of its own except loopback.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool LacksAddress { get; init; }

    /// <summary>Where a 1:1 NAT offers a master to other networks; null for nowhere.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? PublicAddress { get; init; }

    /// <summary>API servers as HOST:PORT: a master's own, or those that a node was given.</summary>
    public required IReadOnlyList<string> Servers { get; init; }

    /// <summary>The store members that a joining master asks to add its own member, as ADDRESS:PORT.</summary>
    public required IReadOnlyList<string> Introducers { get; init; }

    /// <summary>The flags that all machines have in common, as NAME=VALUE.</summary>
    public required IReadOnlyList<string> Flags { get; init; }

    /// <summary>
    /// Digests of the compared flags at the master that created the token; null once this master has run, and
    /// on nodes.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Dictionary<string, string>? Digests { get; init; }

    internal MachineRole Role => this switch
    {
        { IsMaster: true } => MachineRole.Master,
        { IsArbiter: true } => MachineRole.Arbiter,
        _ => MachineRole.Node,
    };

    internal ClusterSettings Cluster => ClusterSettings.Parse(Flags);

    /// <summary>Where the member of a master or arbiter listens.</summary>
    internal string PeerUrl => $"https://{new UriBuilder { Host = Address }.Host}:{Cluster.PeerPort}";

    /// <summary>A master's API server at its public address, as HOST:PORT; null if it has none.</summary>
    internal string? PublicServer => PublicAddress is null
        ? null
        : $"{new UriBuilder { Host = PublicAddress }.Host}:{new Uri($"https://{Servers[0]}").Port}";

    /// <summary>Null for a standalone machine, and for an empty directory.</summary>
    /// <exception cref="IOException">The record is damaged.</exception>
    public static MachineFile? Find(string directory) => MachineLife.In(directory).Read().Membership;

    /// <summary>The error of a command that is for masters, on a machine that is none.</summary>
    public IOException RefuseAsNoMaster(string directory) =>
        new($"{directory} belongs to the {Role.Noun()} {Name}: run this on a master, such as {Servers[0]}");

    public void Write(string directory) =>
        MachineLife.In(directory).Change(record => record with { Membership = this });
}
