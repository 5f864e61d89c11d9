using Keelson.Bench.Load.Servers;

namespace Keelson.Bench.Load.Tests;

public sealed class TakenPortTests
{
    [TestCase("bind: address already in use", 2, 3)]
    [TestCase("Address already in use", 3, null)]
    [TestCase("no such flag", 1, null)]
    public void Start_ThatFails_IsRepeatedOnlyForATakenPort(string error, int failures, int? expectedStarts)
    {
        List<MemoryStream> created = [];
        MemoryStream Start() => TakenPort.Start(Create, _ =>
        {
            if (created.Count <= failures)
            {
                throw new IOException(error);
            }
        });

        if (expectedStarts is null)
        {
            Assert.That(Start, Throws.TypeOf<IOException>());
        }
        else
        {
            Assert.That(Start(), Is.SameAs(created[expectedStarts.Value - 1]));
        }

        Assert.That(
            created.Count(static stream => !stream.CanRead), Is.EqualTo(failures), "each failed one is disposed");

        MemoryStream Create()
        {
            created.Add(new MemoryStream());
            return created[^1];
        }
    }
}
