using Keelson.Client.Tests.World;

namespace Keelson.Client.Tests.Caches;

/// <summary>
/// Goal: whatever happens between server and cache, the cache ends equal to the server, and so does what each handler
/// knows. Method: random changes, cuts, refusals and lost histories in virtual time; <see cref="RecordingHandler"/>
/// checks each call.
/// </summary>
public sealed class InformerPropertyTests
{
    [Test]
    public void CacheAndHandlers_EndEqualToTheServer([Range(1, 200)] int seed) => InformerWorld.Run(async world =>
    {
        var random = new Random(seed);
        List<RecordingHandler> handlers = [world.Handler];
        world.Informers.Start();
        for (int step = 0; step < 200; step++)
        {
            Disturb(world, random);
            if (random.Next(50) == 0)
            {
                var late = new RecordingHandler();
                handlers.Add(late);
                world.Maps.AddHandler(late);
            }

            if (random.Next(3) == 0)
            {
                await world.PassAsync(random.NextDouble() * (random.Next(5) == 0 ? 60 : 0.1));
            }
        }

        world.Server.Put("last");
        await world.PassAsync(3000);
        string[] expected = [.. world.Server.Objects.Select(static map => map.Metadata.ResourceVersion)];
        Assert.That(
            world.Maps.Lister.List().Select(static map => map.Metadata.ResourceVersion), Is.EquivalentTo(expected));
        foreach (RecordingHandler handler in handlers)
        {
            Assert.That(handler.Errors, Is.Empty);
            Assert.That(
                handler.View.Values.Select(static map => map.Metadata.ResourceVersion), Is.EquivalentTo(expected));
        }
    });

    private static void Disturb(InformerWorld world, Random random)
    {
        ScriptedServer server = world.Server;
        string name = $"{(char)('a' + random.Next(6))}";
        switch (random.Next(20))
        {
            case < 10:
                server.Put(name, $"{random.Next(10)}");
                break;
            case < 15 when server.Objects.Any(map => map.Metadata.Name == name):
                server.Delete(name);
                break;
            case 15:
                server.Cut();
                break;
            case 16:
                server.Cut(new IOException("connection reset"));
                break;
            case 17:
                server.Cut(ScriptedServer.Refusal(500, "InternalError"));
                break;
            case 18:
                server.Compact();
                break;
            case 19:
                server.Fail(ScriptedServer.Refusal(429, "TooManyRequests"), new HttpRequestException("refused"));
                break;
            default:
                server.Bookmark();
                break;
        }
    }
}
