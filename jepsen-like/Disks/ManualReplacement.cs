using System.Text.Json.Nodes;
using Keelson.Chaos.Servers;

namespace Keelson.Chaos.Disks;

/// <summary>Does what an operator does for a member that does not return: remove, empty, add, start.</summary>
internal static class ManualReplacement
{
    private const int Attempts = 30;

    public static async Task RunAsync(Cluster cluster, Member member)
    {
        if (!member.Process.HasExited)
        {
            member.Process.Kill();
        }

        Member other = cluster.Members.First(each => each != member);
        // etcd would forward the change to the leader that was just killed, and never respond.
        for (int attempt = 0; attempt < Attempts && !await other.IsReadyAsync(); attempt++)
        {
            await Task.Delay(TimeSpan.FromSeconds(1));
        }

        using var http = new HttpClient { BaseAddress = new Uri($"http://{other.Plan.Client}/v3/cluster/member/") };
        string url = $"http://{member.Plan.Peer}";
        JsonNode old = (await CallAsync(http, "list", "{}"))["members"]!.AsArray()
            .First(each => (string?)each!["peerURLs"]![0] == url)!;
        await CallAsync(http, "remove", $$"""{"ID":"{{old["ID"]}}"}""");
        await CallAsync(http, "add", $$"""{"peerURLs":["{{url}}"]}""");
        Directory.Delete(member.DataFolder, recursive: true);

        IReadOnlyList<string> flags = member.Flags;
        member.Flags = [.. flags, "--initial-cluster-state=existing"];
        member.Process.Start();
        member.Flags = flags;
        await cluster.WaitUntilReadyAsync();
    }

    /// <summary>A cluster refuses changes until its members have been connected for some seconds.</summary>
    private static async Task<JsonNode> CallAsync(HttpClient http, string verb, string request)
    {
        for (int attempt = 1; ; attempt++)
        {
            using var body = new StringContent(request);
            using HttpResponseMessage response = await http.PostAsync(new Uri(verb, UriKind.Relative), body);
            if (response.IsSuccessStatusCode || attempt == Attempts)
            {
                return JsonNode.Parse(await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync())!;
            }

            await Task.Delay(TimeSpan.FromSeconds(1));
        }
    }
}
