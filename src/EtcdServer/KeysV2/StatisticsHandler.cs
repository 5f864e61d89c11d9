using System.Text.Json;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.EtcdServer.KeysV2.Nodes;
using Keelson.Raft;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Replication;
using Keelson.StoreServer.Serving;
using Microsoft.AspNetCore.Http;

namespace Keelson.EtcdServer.KeysV2;

/// <summary>/v2/stats/store, self and leader (etcd 3.5, v2store/stats.go and v2stats).</summary>
internal sealed class StatisticsHandler(ServedStore store, V2Counts counts, WaitHub waits, TimeProvider time)
{
    private readonly DateTimeOffset _started = time.GetUtcNow();

    public async Task HandleAsync(HttpContext context, string name)
    {
        if (!await V2Response.AllowsAsync(context, "GET"))
        {
            return;
        }

        bool leads = store.Replica.Status.Role == RaftRole.Leader;
        await (name switch
        {
            "leader" when !leads => V2Response.WriteErrorAsync(
                context, StatusCodes.Status403Forbidden, "not current leader"),
            "leader" => WriteAsync(context, WriteLeader),
            "self" => WriteAsync(context, WriteSelf),
            _ => WriteAsync(context, WriteStore),
        });
    }

    private static Task WriteAsync(HttpContext context, Action<Utf8JsonWriter> write) =>
        V2Response.WriteJsonAsync(context, StatusCodes.Status200OK, output =>
        {
            using var json = new Utf8JsonWriter(output);
            json.WriteStartObject();
            write(json);
            json.WriteEndObject();
        });

    private void WriteStore(Utf8JsonWriter json)
    {
        Write(json, "gets", V2Action.Get);
        Write(json, "sets", V2Action.Set);
        Write(json, "delete", V2Action.Delete);
        Write(json, "update", V2Action.Update);
        Write(json, "create", V2Action.Create);
        Write(json, "compareAndSwap", V2Action.CompareAndSwap);
        Write(json, "compareAndDelete", V2Action.CompareAndDelete);
        json.WriteNumber("expireCount", counts.Succeeded(V2Action.Expire));
        json.WriteNumber("watchers", waits.Count);
    }

    private void Write(Utf8JsonWriter json, string name, V2Action action)
    {
        json.WriteNumber(name + "Success", counts.Succeeded(action));
        json.WriteNumber(name + "Fail", counts.Failed(action));
    }

    private void WriteSelf(Utf8JsonWriter json)
    {
        ReplicaStatus status = store.Replica.Status;
        var leaderFor = TimeSpan.FromMilliseconds(store.Replica.LeaderMilliseconds);
        json.WriteString("name", store.Options.Name);
        json.WriteString("id", store.Identity.Member.ToString());
        json.WriteString("state", $"State{status.Role}");
        json.WriteString("startTime", _started.UtcDateTime);
        json.WriteStartObject("leaderInfo");
        json.WriteString("leader", status.Leader.ToString());
        json.WriteString("uptime", FormatDuration(leaderFor));
        json.WriteString("startTime", (time.GetUtcNow() - leaderFor).UtcDateTime);
        json.WriteEndObject();
        json.WriteNumber("recvAppendRequestCnt", store.Cluster.Appends?.Received ?? 0);
        json.WriteNumber("sendAppendRequestCnt", store.Cluster.Appends?.Sent ?? 0);
    }

    private void WriteLeader(Utf8JsonWriter json)
    {
        json.WriteString("leader", store.Identity.Member.ToString());
        json.WriteStartObject("followers");
        foreach (Member member in MemberRoster.Read(store.Engine).Members)
        {
            var id = new MemberId(member.ID);
            if (id != store.Identity.Member && store.Cluster.Appends?.Read(id) is { } latency)
            {
                json.WriteStartObject(id.ToString());
                Write(json, latency);
                json.WriteEndObject();
            }
        }

        json.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter json, AppendLatency latency)
    {
        json.WriteStartObject("latency");
        json.WriteNumber("current", latency.Current);
        json.WriteNumber("average", latency.Average);
        json.WriteNumber("standardDeviation", latency.StandardDeviation);
        json.WriteNumber("minimum", latency.Minimum);
        json.WriteNumber("maximum", latency.Maximum);
        json.WriteEndObject();
        json.WriteStartObject("counts");
        json.WriteNumber("fail", latency.Failures);
        json.WriteNumber("success", latency.Successes);
        json.WriteEndObject();
    }

    /// <summary>As Go prints durations: <c>1h2m3.5s</c>.</summary>
    private static string FormatDuration(TimeSpan duration)
    {
        string seconds = (duration.TotalSeconds % 60).ToString("0.#######", CultureInfo.InvariantCulture) + "s";
        string minutes = duration.TotalMinutes < 1 ? "" : $"{duration.Minutes}m";
        string hours = duration.TotalHours < 1 ? "" : $"{(long)duration.TotalHours}h";
        return hours + minutes + seconds;
    }
}
