using System.Text.Json.Nodes;
using System.Web;
using Keelson.Compare.Cases;

namespace Keelson.Compare.Running;

/// <summary>One case on one server. It removes its objects at the end, so that cases are independent.</summary>
internal sealed class CaseRun(ComparedServer server) : IAsyncDisposable
{
    private readonly Aliases _aliases = new();
    private readonly SortedSet<string> _objects = new(StringComparer.Ordinal);
    private readonly Dictionary<(string Resource, string? Manager), JsonNode?> _applied = [];
    private string? _definition;
    private long? _firstVersion;
    private bool _hasBegun;

    /// <summary>Removing an object took a further write, which the watch of the case then shows.</summary>
    private bool _hasRepaired;

    /// <summary>The response to the last step.</summary>
    public static async Task<JsonNode> ReplayAsync(ComparedServer server, IReadOnlyList<Step> steps)
    {
        await using var run = new CaseRun(server);
        foreach (Step step in steps.SkipLast(1))
        {
            await run.SendAsync(step);
        }

        return await run.SendAsync(steps[^1]);
    }

    public async Task<JsonNode> SendAsync(Step step)
    {
        if (!_hasBegun && step.Resource.Contains("/events", StringComparison.Ordinal))
        {
            // kube-apiserver records events of its own about the Services of earlier cases.
            await server.SendAsync(new Step("DELETE", $"/api/v1/namespaces/{Step.Namespace}/events"));
        }

        _hasBegun = true;
        step = Step.Parse(_aliases.Resolve(step.ToString()));
        JsonNode response = step.Method == Step.Watch ? await WatchAsync(step) : await TrackAsync(step);
        if (_hasRepaired || ((int)response["code"]! == 422 && await HasStoredErrorsAsync(step)))
        {
            response[UpstreamDefects.StoredErrors] = true;
        }

        bool isStored = !step.IsDryRun && (int)response["code"]! < 300;
        if (step.ContentType == Step.Apply && EmptiesApplied(step, isStored))
        {
            response[ManagerDefects.EmptiesApplied] = true;
        }

        return _aliases.Normalize(response, isStored);
    }

    public async ValueTask DisposeAsync()
    {
        await RemoveObjectsAsync();
        if (_definition is not null)
        {
            await server.SendAsync(new Step("DELETE", _definition));
            await server.AwaitAsync(_definition, IsMissing);
        }
    }

    private static bool IsMissing(JsonNode response) => (int)response["code"]! == 404;

    /// <summary>A write of a Service's status can create it.</summary>
    private static string WithoutStatus(string path) =>
        path.EndsWith("/status", StringComparison.Ordinal) ? path[..path.LastIndexOf('/')] : path;

    private bool EmptiesApplied(Step step, bool isStored)
    {
        var key = (step.Resource, HttpUtility.ParseQueryString(step.Path[step.Resource.Length..])["fieldManager"]);
        HashSet<string> filled =
            [.. _applied.GetValueOrDefault(key).Tree().Skip(1).Select(static node => node.Parent!.Pointer())];
        // Nobody manages the conditions of a CSR's status, so they leave it empty.
        bool staysEmpty = step.Resource.Contains("certificatesigningrequests")
            && _applied.GetValueOrDefault(key).At("status") is JsonObject { Count: 0 };
        if (isStored)
        {
            _applied[key] = step.Body;
        }

        return staysEmpty
            || step.Body.Tree().Exists(node => node is JsonObject { Count: 0 } && filled.Contains(node.Pointer()));
    }

    /// <summary>Whether even an update that changes nothing is refused.</summary>
    private async Task<bool> HasStoredErrorsAsync(Step step)
    {
        // An eviction updates the status.
        string updated = step.Resource.Replace("/eviction", "/status", StringComparison.Ordinal);
        var probe = new Step("PATCH", $"{updated}?dryRun=All", new JsonObject()) { ContentType = Step.MergePatch };
        return (step.Method is "PUT" or "PATCH" || updated != step.Resource)
            && (int)(await server.SendAsync(probe))["code"]! == 422;
    }

    private async Task<JsonNode> TrackAsync(Step step)
    {
        JsonNode response = await server.SendAsync(step);
        if ((int)response["code"]! != 201 || step.IsDryRun
            || step.Resource.EndsWith("reviews", StringComparison.Ordinal)
            || !long.TryParse(response.TextAt("body.metadata.resourceVersion"), out long version))
        {
            return response;
        }

        string name = Uri.EscapeDataString(response.TextAt("body.metadata.name"));
        string path = step.Method == "POST" ? $"{step.Resource}/{name}" : WithoutStatus(step.Resource);
        if (step.Resource == Step.Definitions)
        {
            _definition = path;
            await EstablishAsync(path);
            return response;
        }

        _objects.Add(path);
        _firstVersion ??= version;

        return response;
    }

    private async Task EstablishAsync(string path)
    {
        JsonNode definition = (await server.AwaitAsync(path, static found => found.At("body.status.conditions")
            .Children().Any(static each => each.TextAt("type") == "Established"
                && each.TextAt("status") == "True")))["body"]!;
        // kube-apiserver delays creations by two seconds while this condition is new.
        foreach (JsonNode condition in definition.At("status.conditions").Children())
        {
            condition["lastTransitionTime"] = "2001-01-01T00:00:00Z";
        }

        await server.SendAsync(new Step("PUT", $"{path}/status", definition));
        foreach (JsonNode version in
            definition.At("spec.versions").Children().Where(static each => (bool)each["served"]!))
        {
            await server.AwaitAsync(
                $"/apis/{definition.At("spec.group")}/{version["name"]}/{definition.At("spec.names.plural")}"
                    + "?resourceVersion=0",
                static found => (int)found["code"]! == 200);
        }
    }

    private async Task<JsonNode> WatchAsync(Step step)
    {
        await RemoveObjectsAsync();
        JsonNode mark = await TrackAsync(new Step("POST", step.Resource, step.Body));
        Step watch = step.With("watch", "true").With("resourceVersion", $"{_firstVersion - 1}");
        return mark.At("body.metadata.uid") is { } uid
            ? await server.SendAsync(watch with { Method = "GET", Body = null }, uid.ToString())
            : mark;
    }

    /// <summary>A write of the status can store what every other update is refused for.</summary>
    private async Task<JsonNode> RemoveFinalizersAsync(string path)
    {
        Task<JsonNode> PatchAsync(string target, string patch) =>
            server.SendAsync(new Step("PATCH", target, JsonNode.Parse(patch)) { ContentType = Step.MergePatch });
        const string Patch = """{"metadata":{"finalizers":null,"generateName":null}}""";
        JsonNode response = await PatchAsync(path, Patch);
        if ((int)response["code"]! != 422)
        {
            return response;
        }

        _hasRepaired = true;
        await PatchAsync($"{path}/status", """{"metadata":{"annotations":null},"status":null}""");
        return await PatchAsync(path, Patch);
    }

    private async Task RemoveObjectsAsync()
    {
        foreach (string path in _objects)
        {
            var delete = new Step("DELETE", $"{path}?gracePeriodSeconds=0&propagationPolicy=Background");
            JsonNode left = await server.SendAsync(delete);
            if (left.At("body.metadata.finalizers") is not null)
            {
                left = await RemoveFinalizersAsync(path);
            }

            if (left.TextAt("body.kind") == "Namespace")
            {
                left.At("body.spec").Detach();
                await server.SendAsync(new Step("PUT", $"{path}/finalize", left["body"]));
                await server.SendAsync(delete);
            }

            if (!IsMissing(await server.SendAsync(new Step("GET", path))))
            {
                throw new TimeoutException($"{path} cannot be removed: {left.Text()}");
            }
        }

        _objects.Clear();
    }
}
