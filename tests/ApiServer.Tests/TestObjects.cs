using System.Text;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Registry.Resources;
using Keelson.Base.Identity;
using Keelson.Objects;
using Microsoft.Extensions.Time.Testing;

namespace Keelson.ApiServer.Tests;

/// <summary>Creates stored objects without a store.</summary>
internal static class TestObjects
{
    public static readonly DateTimeOffset Now = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <param name="name">"v1 Pod", for example.</param>
    public static ServedKind Kind(string name) =>
        new(Scheme.Kinds.Single(kind => kind.ToString() == name), ObjectStrategy.Default);

    /// <summary>
    /// Creates an object with the name "web" and an age of five minutes, unless the JSON says otherwise.
    /// </summary>
    /// <param name="kind">"v1 Pod", for example.</param>
    /// <param name="json">The object, or its fields without the outer braces.</param>
    /// <param name="revision">The revision of its last change.</param>
    public static StoredObject Store(string kind, string json, long revision = 7)
    {
        JsonObject document = JsonNode.Parse(json.StartsWith('{') ? json : $"{{{json}}}")!.AsObject();
        JsonObject metadata = document["metadata"]?.AsObject() ?? [];
        document["metadata"] = metadata;
        metadata.TryAdd("name", "web");
        metadata.TryAdd("creationTimestamp", "2025-12-31T23:55:00Z");
        ServedKind served = Kind(kind);
        var value = (KubernetesObject)ObjectJson.Read(
            served.Description, Encoding.UTF8.GetBytes(document.ToJsonString()));
        return new StoredObject(served, StorageCodec.Encode(value), new Revision(revision));
    }

    /// <summary>A clock that stands at <see cref="Now"/> until the test advances it.</summary>
    public static FakeTimeProvider Clock() => new ClockWithRealTimers();

    /// <summary>Calls to real webhooks and plugins have to time out and retry by themselves.</summary>
    private sealed class ClockWithRealTimers() : FakeTimeProvider(Now)
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            System.CreateTimer(callback, state, dueTime, period);
    }
}
