using System.Text.Json;
using System.Text.Json.Serialization;
using Keelson.Objects;

namespace Keelson.Testing.Tests.Operators;

/// <summary>Goal: a kind can change from numbers to names while it has objects.</summary>
[Category("Long")]
public sealed partial class EnumNameTests : ClusterFixture
{
    private enum Sail
    {
        Main,
        Jib,
        [JsonStringEnumMemberName("storm-jib")]
        StormJib,
    }

    [Test]
    public async Task Numbers_StoredEarlier_AreReadAndReplacedByNames([Values("update", "apply")] string verb)
    {
        await Client.InstallAsync(Numbers.Boat.Describe());
        var trim = new Trim(Sail.Jib, [Sail.StormJib]);
        Numbers.Boat old = await Client.ApplyAsync(
            new Numbers.Boat { Metadata = { Namespace = "default", Name = "old" }, Spec = trim }, "test");
        old.Status = trim;
        await Client.UpdateStatusAsync(old);
        Assert.That(await ReadSpecAsync(), Is.EqualTo("""{"set":1,"spare":[2],"usual":1}"""));

        await Client.InstallAsync(Boat.Describe());
        await Cluster.WaitUntilAsync(
            cancel => Client.CreateAsync(
                new Boat { Metadata = { Namespace = "default", Name = "new" }, Spec = trim }, cancel),
            static _ => true);

        Boat boat = await Client.GetAsync<Boat>("default", "old");
        Assert.That((boat.Spec.Set, boat.Status!.Spare[0]), Is.EqualTo((Sail.Jib, Sail.StormJib)));
        boat = await Client.PatchAsync(boat, """{"metadata":{"finalizers":["a.b/c"]}}"""u8.ToArray(), PatchType.Merge);
        boat = await Client.UpdateStatusAsync(boat);
        await (verb == "update" ? Client.UpdateAsync(boat) : Client.ApplyAsync(
            new Boat { Metadata = { Namespace = "default", Name = "old" }, Spec = trim }, "test", force: true));
        Assert.That(await ReadSpecAsync(), Is.EqualTo("""{"set":"Jib","spare":["storm-jib"],"usual":"Jib"}"""));
    }

    private async Task<string> ReadSpecAsync() =>
        JsonSerializer.Serialize((await Client.GetAsync<Raw.Boat>("default", "old")).Spec);

    private sealed record Trim(Sail? Set, List<Sail> Spare, Sail Usual = Sail.Jib);

    [CustomKind<NameJson>("example.com/v1")]
    private sealed class Boat : CustomResource<Boat, Trim, Trim>;

    private static class Numbers
    {
        [CustomKind<NumberJson>("example.com/v1")]
        public sealed class Boat : CustomResource<Boat, Trim, Trim>;
    }

    private static class Raw
    {
        [CustomKind<NumberJson>("example.com/v1")]
        public sealed class Boat : CustomResource<Boat, object, object>;
    }

    [JsonSerializable(typeof(Trim)), JsonSourceGenerationOptions(UseStringEnumConverter = true)]
    private sealed partial class NameJson : JsonSerializerContext;

    [JsonSerializable(typeof(Trim)), JsonSerializable(typeof(object))]
    private sealed partial class NumberJson : JsonSerializerContext;
}
