using Keelson.ApiServer.Machines;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.ApiServer.Storage;
using Keelson.Client.Machines;

namespace Keelson.ApiServer.Handlers;

/// <summary>The server's side of <see cref="MachineRegister"/>.</summary>
internal sealed class MachineRecordPages(MachineRecords records, HandlerServices services)
{
    private const string Folder = $"{MachineRegister.Path}/";

    public static bool IsPath(string path) =>
        path == MachineRegister.Path || path.StartsWith(Folder, StringComparison.Ordinal);

    public async ValueTask<Response> HandleAsync(ApiCall call)
    {
        string? name = call.Info.Path == MachineRegister.Path ? null : call.Info.Path[Folder.Length..];
        if (name is not null && Names.FaultsOfSubdomain(name) is [var fault, ..])
        {
            return StatusErrors.BadRequest($"expected the name of a node, found \"{name}\": {fault}");
        }

        if (call.Info.Verb == "delete" && name is not null)
        {
            ApiResult<KnownMachine> removed = await records.RemoveAsync(name, call.Cancellation);
            return removed.IsOK ? Respond([removed.Value]) : removed.Error;
        }

        return call.Info.Verb == "get" ? await ReadAsync(name, call.Cancellation) : StatusErrors.MethodNotAllowed;
    }

    private static NegotiatedResponse Respond(IEnumerable<KnownMachine> machines) =>
        new(MachineRegister.ToDocument(machines));

    /// <summary>Reads the copy that this server enforces, once that has every earlier change.</summary>
    private async ValueTask<Response> ReadAsync(string? name, CancellationToken cancellation)
    {
        ApiResult<CurrentRevision> now = await services.Storage.ReadRevisionAsync(cancellation);
        StatusError? error =
            now.IsOK ? await RevisionWait.WaitAsync(services.Cacher, now.Value.Revision, cancellation) : now.Error;
        if (error is not null)
        {
            return error;
        }

        return Respond(name is null
            ? records.Cached.Where(static machine => machine is not { DeletedNode: null, ShutOutAfter: null })
            : records.FindCached(name) is { } found ? [found] : []);
    }
}
