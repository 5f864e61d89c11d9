using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Host.Threads;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;

namespace Keelson.Store.Tests.Host;

/// <summary>Requests to an engine on a disk of the test, which the public API cannot open.</summary>
internal static class EngineRequests
{
    public static async Task PutAsync(this StoreEngine engine, string key, string value)
    {
        var request = new ProtoBuffer();
        RequestEncoder.Put(request, key, value, null);
        RequestOutcome outcome = await engine.ProposeAsync(RequestKind.Put, request.WrittenMemory, null);
        Assert.That(outcome.Error, Is.EqualTo(StoreError.None));
    }

    /// <summary>Deletes all keys with a prefix.</summary>
    public static async Task DeleteAsync(this StoreEngine engine, string prefix)
    {
        var request = new ProtoBuffer();
        RequestEncoder.DeleteRange(request, KeyRange.Prefix(prefix));
        await engine.ProposeAsync(RequestKind.DeleteRange, request.WrittenMemory, null);
    }

    /// <summary>Makes a request on the calling thread.</summary>
    public static void ProposeInline(this StoreEngine engine, RequestKind kind, Action<ProtoBuffer> write)
    {
        var request = new ProtoBuffer();
        write(request);
        PooledSteps.BeginWait();
        CallerThread.Wait(engine.ProposeAsync(kind, request.WrittenMemory, null, ContinuesOn.WaitingThread));
        PooledSteps.EndWait();
    }

    public static Task CompactAsync(this StoreEngine engine) => engine.CompactAsync(engine.State.Revision);

    /// <summary>Compacts, and ignores a refusal.</summary>
    public static async Task CompactAsync(this StoreEngine engine, Revision revision)
    {
        var request = new ProtoBuffer();
        RequestEncoder.Compaction(request, revision.Value, physical: false);
        await engine.ProposeAsync(RequestKind.Compact, request.WrittenMemory, null);
    }

    /// <summary>All keys with their current values.</summary>
    public static Dictionary<string, string> ReadAll(this StoreEngine engine)
    {
        var request = new ProtoBuffer();
        RequestEncoder.Range(request, new RangeQuery { Keys = KeyRange.All });
        var response = new ProtoBuffer();
        StoreError error = engine.Range(RangeRequest.Parse(request.Written), response, out Revision current);
        Assert.That(error, Is.EqualTo(StoreError.None));
        return ResponseDecoder.Range(response.Written, current).KeyValues
            .ToDictionary(candidate => candidate.Key.ToString(), candidate => candidate.Value.ToString());
    }
}
