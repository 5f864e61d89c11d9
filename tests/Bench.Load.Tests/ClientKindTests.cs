using Keelson.Bench.Load.Driving;
using Keelson.Bench.Load.Transport;
using Keelson.Bench.Load.Workloads;

namespace Keelson.Bench.Load.Tests;

public sealed class ClientKindTests
{
    [TestCase(false, 0)]
    [TestCase(true, 1)]
    public void Client_AsGo_KeepsOnePingInFlight(bool isGo, int pings)
    {
        var server = new ScriptedServer(ScriptedServer.EmptyReply);
        using (server)
        {
            DriverOptions options = new()
            {
                Target = new Target("scripted", new TargetMember(server.EndPoint, Environment.ProcessId)),
                Shape = new Shape(1, 1),
                Client = isGo ? ClientKind.Go : ClientKind.Lean,
                Calls = 5,
            };
            using Driver driver = new(options, new SingleCall(RpcMethod.Put, []));
            driver.Start();
            driver.Join();
        }

        Assert.That(server.Pings, Is.EqualTo(pings));
    }
}
