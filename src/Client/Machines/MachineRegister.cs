using Keelson.Objects.CoreV1;

namespace Keelson.Client.Machines;

/// <summary>
/// Reads and changes a cluster's records of its machines (docs/formats/machine-requests.md). An API server that keeps
/// no records, such as that of release 0.6.0, refuses each call: see <see cref="IsUnknownTo"/>.
/// </summary>
internal sealed class MachineRegister(ApiClient client)
{
    public const string Path = "/keelson/machines";

    /// <summary>The cause of a refusal which proves that the client's machine has lost its name.</summary>
    public const string RemovedCause = "MachineRemoved";

    /// <summary>The cause of a refusal to give a joining machine the name of a node that runs.</summary>
    public const string NameInUseCause = "NodeNameInUse";

    /// <summary>The same for the name of a master or an autonomous node, for which waiting does not help.</summary>
    public const string NameKeptCause = "NodeNameKept";

    public static bool ProvesRemoval(Exception exception) => HasCause(exception, RemovedCause);

    public static bool IsNameInUse(Exception exception) => HasCause(exception, NameInUseCause);

    public static bool IsNameKept(Exception exception) => HasCause(exception, NameKeptCause);

    /// <summary>Whether the server that refused lacks these paths. It then has no role for them either.</summary>
    public static bool IsUnknownTo(ApiException refusal) => refusal.Code is 403 or 404 or 405;

    /// <summary>The form of all responses, which every connection can decode: each record under its name.</summary>
    public static ConfigMap ToDocument(IEnumerable<KnownMachine> machines) =>
        new() { Data = machines.ToDictionary(static machine => machine.Name, static machine => machine.ToJson()) };

    /// <summary>The records of names whose Node was deleted, or that a machine has lost.</summary>
    public Task<KnownMachine[]> ListAsync(CancellationToken cancellation) => SendAsync(ApiVerb.Get, Path, cancellation);

    /// <summary>The server that responds also enforces the record from then on.</summary>
    /// <returns>Null if there is no record.</returns>
    public async Task<KnownMachine?> FindAsync(string name, CancellationToken cancellation) =>
        (await SendAsync(ApiVerb.Get, PathOf(name), cancellation)).SingleOrDefault();

    /// <summary>Revokes all certificates of this name, and the tokens of its pods.</summary>
    public Task RemoveAsync(string name, CancellationToken cancellation) =>
        SendAsync(ApiVerb.Delete, PathOf(name), cancellation);

    private static bool HasCause(Exception exception, string reason) => exception is ApiException refusal
        && refusal.Status.Details?.Causes?.Exists(cause => cause.Reason == reason) == true;

    private static string PathOf(string name) => $"{Path}/{Uri.EscapeDataString(name)}";

    private async Task<KnownMachine[]> SendAsync(ApiVerb verb, string path, CancellationToken cancellation)
    {
        var request = new ApiRequest(verb, ConfigMap.Definition) { Path = path };
        var response = (ConfigMap)await client.Connection.SendAsync(request, cancellation);
        return [.. (response.Data ?? []).Values.Select(KnownMachine.Parse)];
    }
}
