using System.Text;
using Keelson.Base.Codec;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Tables;

namespace Keelson.Objects.Tests;

/// <summary>Goal: whatever was converted before, an object gets the bytes of the plain conversion.</summary>
public sealed class RecentPartsTests
{
    [Test]
    public void FilledDocuments_OfAllKinds_GetThePlainBytes()
    {
        var recent = new RecentParts();
        foreach (KindDescription kind in Scheme.Kinds.Concat(Scheme.Kinds))
        {
            AssertIsPlain(kind, Encoding.UTF8.GetBytes(FilledDocument.Of(kind).ToJsonString()), recent);
        }
    }

    [Test]
    [Category("Long")]
    public void RandomStates_WithTheirVersions_GetThePlainBytes()
    {
        var recent = new RecentParts();
        foreach (KindDescription kind in RandomObjects.Kinds)
        {
            foreach (byte[] json in new RandomObjects(1).StatesOf(kind, 20).Select(ObjectJson.ToBytes))
            {
                Array.ForEach([1, 0, 2], version => AssertIsPlain(kind, json, recent, version));
            }
        }
    }

    [Test]
    [Category("System")]
    public void UpstreamSamples_WithOneTextChangedAtATime_GetThePlainBytes()
    {
        UpstreamSamples.Require("", "v1", "Pod");
        var recent = new RecentParts();
        foreach (KindDescription kind in Scheme.Kinds)
        {
            byte[] json = UpstreamSamples.Find(kind.Group, kind.Version, kind.Name)?.Json ?? [];
            while (json.AsSpan().IndexOf("Value\""u8) is >= 0 and var at)
            {
                json[at] = (byte)'v';
                AssertIsPlain(kind, json, recent);
            }
        }
    }

    [Test]
    public void Match_FindsAPart_OnlyForItsFieldAndBytes()
    {
        var recent = new RecentParts();
        ReadOnlySpan<ConversionField> fields = Pod.Table.Message.Fields;
        recent.Keep(place: 0, fields[0], "[1]"u8, [7]);

        Assert.That(recent.Match(0, fields[0], "[1],"u8, out ReadOnlySpan<byte> protobuf), Is.EqualTo(3));
        Assert.That(protobuf is [7], Is.True);
        Assert.That(recent.Match(0, fields[0], "[1,2]"u8, out _), Is.Zero);
        Assert.That(recent.Match(0, fields[1], "[1],"u8, out _), Is.Zero);
    }

    [Test]
    public void ManyLargeParts_StayWithinTheLimit()
    {
        var recent = new RecentParts();
        var pod = new Pod();
        pod.Spec.Containers = [.. Enumerable.Repeat(new Container { Image = new string('x', 5000) }, 300)];
        AssertIsPlain(Pod.Definition, ObjectJson.ToBytes(pod), recent);
        AssertIsPlain(Pod.Definition, ObjectJson.ToBytes(pod), recent);
        Assert.That(recent.Bytes, Is.InRange(1, RecentParts.BytesMax));
    }

    private static void AssertIsPlain(KindDescription kind, byte[] json, RecentParts recent, long version = 0)
    {
        (var plain, var copied) = (new ProtoBuffer(), new ProtoBuffer());
        ObjectProtobuf.Convert(plain, kind, json, version);
        ObjectProtobuf.Convert(copied, kind, json, version, recent);
        Assert.That(copied.Written.SequenceEqual(plain.Written), Is.True, () => Encoding.UTF8.GetString(json));
    }
}
