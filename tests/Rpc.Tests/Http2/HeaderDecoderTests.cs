using Keelson.Base.Codec;
using Keelson.Rpc.Server;
using Keelson.Rpc.Server.Headers;

namespace Keelson.Rpc.Tests.Http2;

/// <summary>The examples of RFC 7541, appendix C, and what no client should send.</summary>
public sealed class HeaderDecoderTests
{
    [TestCase(
        "828684410f7777772e6578616d706c652e636f6d",
        "828684be58086e6f2d6361636865",
        "828785bf400a637573746f6d2d6b65790c637573746f6d2d76616c7565",
        Description = "C.3: literals")]
    [TestCase(
        "828684418cf1e3c2e5f23a6ba0ab90f4ff",
        "828684be5886a8eb10649cbf",
        "828785bf408825a849e95ba97d7f8925a849e95bb8e8b4bf",
        Description = "C.4: Huffman code")]
    public void Decode_RequestsOfOneConnection_RemembersTheirHeaders(string first, string second, string third)
    {
        var decoder = new HeaderDecoder();
        Assert.Multiple(() =>
        {
            Assert.That(Decode(decoder, first), Is.EqualTo("GET http www.example.com /"));
            Assert.That(Decode(decoder, second), Is.EqualTo("GET http www.example.com / cache-control=no-cache"));
            Assert.That(
                Decode(decoder, third),
                Is.EqualTo("GET https www.example.com /index.html custom-key=custom-value"));
        });
    }

    /// <summary>C.5 shows this for responses: the table has room for two of these headers.</summary>
    [Test]
    public void Decode_TableIsFull_ForgetsTheOldest()
    {
        var decoder = new HeaderDecoder();
        // A limit of 70 bytes, then three headers of 34 that are remembered.
        Decode(decoder, "3f27 400161 0131 400162 0132 400163 0133");
        Assert.That(Decode(decoder, "be bf"), Is.EqualTo("    c=3 b=2"));
        Assert.That(() => Decode(decoder, "c0"), Throws.InstanceOf<Http2Exception>());
    }

    [TestCase("80", Description = "index 0")]
    [TestCase("be", Description = "an index above both tables")]
    [TestCase("40", Description = "no name")]
    [TestCase("400161", Description = "no value")]
    [TestCase("4001610531", Description = "a length above the rest")]
    [TestCase("4001617fffffffff0f", Description = "a length that no integer holds")]
    [TestCase("823f27", Description = "a new limit after a header")]
    [TestCase("3fe21f", Description = "a limit above the announced one")]
    [TestCase("40016184ffffffff", Description = "the end of a string in Huffman code")]
    [TestCase("4001618100", Description = "padding that is no ones")]
    public void Decode_MalformedBlock_EndsTheConnection(string block) =>
        Assert.That(
            () => Decode(new HeaderDecoder(), block),
            Throws.InstanceOf<Http2Exception>().With.Property("Error").EqualTo(Http2Error.Compression));

    [Test]
    public void Encode_AnyHeader_IsReadAgain()
    {
        var headers = new HeaderList
        {
            ["Content-Type"] = "application/grpc",
            ["Grpc-Message"] = new string('x', 5000),
            ["empty"] = "",
        };
        headers.Add("twice", "1");
        headers.Add("twice", "2");
        var block = new PooledBuffer();
        HeaderEncoder.Write(block, headers, System.Text.Encoding.Latin1);
        var head = new RequestHead { BytesMax = 1 << 20 };
        new HeaderDecoder().Decode(block.Written, head);
        Assert.Multiple(() =>
        {
            Assert.That(head.IsMalformed, Is.False);
            Assert.That(head.Headers["content-type"].ToString(), Is.EqualTo("application/grpc"));
            Assert.That(head.Headers["grpc-message"].ToString(), Has.Length.EqualTo(5000));
            Assert.That(head.Headers.ContainsKey("empty"), Is.True);
            Assert.That(head.Headers["twice"].ToArray(), Is.EqualTo(new[] { "1", "2" }));
        });
    }

    private static string Decode(HeaderDecoder decoder, string block)
    {
        var head = new RequestHead { BytesMax = 1 << 20 };
        decoder.Decode(Convert.FromHexString(block.Replace(" ", "", StringComparison.Ordinal)), head);
        IEnumerable<string> others = head.Headers.Select(static field => $" {field.Key}={field.Value}");
        return $"{head.Method} {head.Scheme} {head.Authority} {head.Target}{string.Concat(others)}";
    }
}
