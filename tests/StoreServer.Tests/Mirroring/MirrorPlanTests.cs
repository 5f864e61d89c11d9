using System.Text;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.EtcdServer.Mirroring;

namespace Keelson.StoreServer.Tests.Mirroring;

/// <summary>What a mirror writes for events of its source, and how long leases last at the target.</summary>
public sealed class MirrorPlanTests
{
    // Events: revision, then + (put) or - (deletion) and the key. Steps: changes, and the revision that is complete.
    [TestCase("2+a 3+b 4-a", 8, false, "-a +b =4")]
    [TestCase("2+a 3+b 4-a", 8, true, "+a =2|+b =3|-a =4")]
    [TestCase("2+a 2+b 3+a", 8, true, "+a +b =2|+a =3")]
    [TestCase("2+a 3+b 4+c 5+d", 3, false, "+a +b =3|+c +d =5")]
    [TestCase("2+a 3+b 3+c 3+d 3+e 4+f", 4, false, "+a =2|+b +c +d|+e +f =4")]
    [TestCase("2+a 2+b 2+c", 3, true, "+a +b|+c =2")]
    [TestCase("2+keelson/mirror/1/ 3+keelson/mirror/1/ 3+b", 8, true, "=2|+b =3")]
    [TestCase("2+keelson/mirror/1/", 8, false, "")]
    [TestCase("", 8, true, "")]
    public void Events_BecomeTransactions(string events, int operationsMax, bool keepsRevisions, string steps)
    {
        WatchEvent[] read = [.. events.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(ToEvent)];
        Assert.That(
            string.Join('|', ChangePlan.Make(read, default, operationsMax, keepsRevisions).Select(ToText)),
            Is.EqualTo(steps));
    }

    [TestCase("a/", "a/", "a/1")]
    [TestCase("a/", "b/", "b/1")]
    [TestCase("a/", "", "1")]
    [TestCase("", "b/", "b/a/1")]
    public void Key_AtTheTarget_HasItsPrefix(string prefix, string targetPrefix, string expected)
    {
        var keys = new MirrorKeys(Encoding.UTF8.GetBytes(prefix), Encoding.UTF8.GetBytes(targetPrefix));
        Assert.That(Encoding.UTF8.GetString(keys.ToTarget("a/1"u8.ToArray()).Span), Is.EqualTo(expected));
    }

    [TestCase(60, 59, 60)]
    [TestCase(30, 15, 30)]
    [TestCase(3600, 300, 305)]
    [TestCase(10, 0, 5)]
    [TestCase(0, -1, 5)]
    public void Lease_AtTheTarget_NeverEndsBeforeTheSource(long granted, long remaining, long expected) =>
        Assert.That(LeaseTimes.ToGrant(granted, remaining), Is.EqualTo(expected));

    [TestCase("copied 12", 12, true)]
    [TestCase("copying 12", 12, false)]
    public void Position_IsReadAsItWasWritten(string text, long revision, bool isCopied)
    {
        var position = new MirrorPosition(new Revision(revision), isCopied);
        Assert.That(Encoding.UTF8.GetString(position.ToBytes()), Is.EqualTo(text));
        Assert.That(MirrorPosition.Parse(Encoding.UTF8.GetBytes(text)), Is.EqualTo(position));
    }

    [TestCase("")]
    [TestCase("copied")]
    [TestCase("copied x")]
    [TestCase("moved 3")]
    public void Position_ThatIsNone_IsNull(string text) =>
        Assert.That(MirrorPosition.Parse(Encoding.UTF8.GetBytes(text)), Is.Null);

    [TestCase(1000, 100, 1000)]
    [TestCase(1000, 9 << 20, 500)]
    [TestCase(1, 9 << 20, 1)]
    [TestCase(250, 1 << 20, 500)]
    [TestCase(250, 4 << 20, 250)]
    public void Page_AfterALargeOne_IsSmaller(long limit, long bytes, long next) =>
        Assert.That(KeyPages.NextLimit(limit, bytes), Is.EqualTo(next));

    private static WatchEvent ToEvent(string text)
    {
        int sign = text.IndexOfAny(['+', '-']);
        var current = new StoredValue
        {
            Key = Encoding.UTF8.GetBytes(text[(sign + 1)..]),
            ModRevision = new Revision(long.Parse(text[..sign], CultureInfo.InvariantCulture)),
        };
        return new WatchEvent(text[sign] == '-', current, null);
    }

    private static string ToText(MirrorStep step) => string.Join(
        ' ', step.Changes.Select(ToText).Concat(step.Reached is { } reached ? [$"={reached}"] : Array.Empty<string>()));

    private static string ToText(TxnOperation change) => change switch
    {
        TxnOperation.Put put => "+" + Encoding.UTF8.GetString(put.Command.Key.Span),
        TxnOperation.DeleteRange deletion => "-" + Encoding.UTF8.GetString(deletion.Command.Keys.Key.Span),
        _ => "?",
    };
}
