using System.Text.Json;
using Keelson.Rpc;
using Keelson.Rpc.Metrics;
using Keelson.StoreServer.Http;
using Keelson.StoreServer.Replication;
using Keelson.StoreServer.Serving;
using Microsoft.AspNetCore.Http;

namespace Keelson.EtcdServer.Debugging;

/// <summary>
/// Diagnostics at the paths that Go programs use: <c>/debug/vars</c>; with --enable-pprof, profiles for <c>go tool
/// pprof</c> below <c>/debug/pprof</c>; and at the log level debug, <c>/debug/requests</c> and <c>/debug/events</c>
/// (etcd 3.5, embed/serve.go). Only root may see them while authentication is enabled.
/// </summary>
internal sealed class DebugPages(ServedStore store)
{
    private const string Variables = "/debug/vars";
    private const string Profiles = "/debug/pprof";
    private const string Requests = "/debug/requests";
    private const string Events = "/debug/events";
    private const int SecondsDefault = 30;
    private const int SecondsMax = 300;

    /// <summary>Null for other paths.</summary>
    public Task? TryHandle(HttpContext context)
    {
        string path = context.Request.Path.Value ?? "";
        return path == Variables
            || (store.Journal is not null && (path is Requests or Events))
            || (store.Options.HasProfiles && path.StartsWith(Profiles, StringComparison.Ordinal))
            ? HandleAsync(context, path)
            : null;
    }

    private async Task HandleAsync(HttpContext context, string path)
    {
        RpcStatus permission = await LocalAccess.AuthorizeAsync(store, context);
        if (!permission.IsOK)
        {
            await HttpResponseWriter.WriteTextAsync(
                context, StatusCodes.Status403Forbidden, $"{permission.Message}\n");
            return;
        }

        switch (path)
        {
            case Variables:
                await HttpResponseWriter.WriteAsync(context, "application/json; charset=utf-8", WriteVariables());
                break;
            case Requests:
                await HttpResponseWriter.WriteTextAsync(
                    context, StatusCodes.Status200OK, store.Journal!.ShowRequests());
                break;
            case Events:
                await HttpResponseWriter.WriteTextAsync(context, StatusCodes.Status200OK, store.Journal!.ShowEvents());
                break;
            case Profiles or Profiles + "/":
                await HttpResponseWriter.WriteTextAsync(
                    context, StatusCodes.Status200OK,
                    "cmdline: the flags in force\n"
                    + "profile?seconds=30: processor time of each thread\n"
                    + "threadcreate: threads\n"
                    + "heap: managed memory\n");
                break;
            case Profiles + "/cmdline":
                await HttpResponseWriter.WriteTextAsync(
                    context, StatusCodes.Status200OK, string.Join('\0', store.Options.CommandLine));
                break;
            case Profiles + "/profile":
                await WriteProfileAsync(context, await ThreadTimes.MeasureAsync(
                    TimeSpan.FromSeconds(ReadSeconds(context)), context.RequestAborted));
                break;
            case Profiles + "/threadcreate" or Profiles + "/goroutine":
                await WriteProfileAsync(context, ThreadTimes.Count());
                break;
            case Profiles + "/heap" or Profiles + "/allocs":
                await WriteProfileAsync(context, MeasureHeap());
                break;
            default:
                await HttpResponseWriter.WriteTextAsync(context, StatusCodes.Status404NotFound, "Unknown profile\n");
                break;
        }
    }

    private static int ReadSeconds(HttpContext context) =>
        int.TryParse(context.Request.Query["seconds"], NumberStyles.None, CultureInfo.InvariantCulture, out int asked)
            && asked > 0
            ? Math.Min(asked, SecondsMax)
            : SecondsDefault;

    private static Task WriteProfileAsync(HttpContext context, Profile profile)
    {
        context.Response.Headers.ContentDisposition = "attachment; filename=\"profile\"";
        return HttpResponseWriter.WriteAsync(context, "application/octet-stream", profile.ToBytes());
    }

    private static Profile MeasureHeap()
    {
        var profile = new Profile("inuse_space", "bytes");
        string[] names = ["generation 0", "generation 1", "generation 2", "large objects", "pinned objects"];
        foreach ((string name, GCGenerationInfo generation) in names.Zip(GC.GetGCMemoryInfo().GenerationInfo.ToArray()))
        {
            profile.Add(name, generation.SizeAfterBytes);
        }

        return profile;
    }

    private byte[] WriteVariables()
    {
        using var bytes = new MemoryStream();
        using (var json = new Utf8JsonWriter(bytes))
        {
            json.WriteStartObject();
            json.WriteStartArray("cmdline");
            foreach (string word in store.Options.CommandLine)
            {
                json.WriteStringValue(word);
            }

            json.WriteEndArray();
            json.WriteNumber("file_descriptor_limit", ProcessFiles.AreKnown ? ProcessFiles.ReadLimit() : 0);
            WriteMemory(json);
            WriteConsensus(json);
            json.WriteEndObject();
        }

        return bytes.ToArray();
    }

    /// <summary>Writes the memory statistics that .NET has too, under Go's names.</summary>
    private static void WriteMemory(Utf8JsonWriter json)
    {
        json.WriteStartObject("memstats");
        json.WriteNumber("Alloc", GC.GetTotalMemory(false));
        json.WriteNumber("TotalAlloc", GC.GetTotalAllocatedBytes());
        json.WriteNumber("Sys", Environment.WorkingSet);
        json.WriteNumber("HeapAlloc", GC.GetTotalMemory(false));
        json.WriteNumber("HeapSys", GC.GetGCMemoryInfo().TotalCommittedBytes);
        json.WriteNumber("PauseTotalNs", (long)GC.GetTotalPauseDuration().TotalNanoseconds);
        json.WriteNumber("NumGC", GC.CollectionCount(0));
        json.WriteEndObject();
    }

    private void WriteConsensus(Utf8JsonWriter json)
    {
        ReplicaStatus status = store.Replica.Status;
        json.WriteStartObject("raft.status");
        json.WriteString("id", store.Identity.Member.ToString());
        json.WriteNumber("term", status.Term.Value);
        json.WriteNumber("commit", store.Replica.Committed.Value);
        json.WriteString("lead", status.Leader.ToString());
        json.WriteString("raftState", $"State{status.Role}");
        json.WriteNumber("applied", store.Engine.State.AppliedIndex.Value);
        json.WriteEndObject();
    }
}
