using System.Text;
using System.Text.Json;
using Keelson.Base.Codec;
using Keelson.Etcd;
using Keelson.EtcdServer.Json;
using Keelson.Fuzz.Driver;

namespace Keelson.Fuzz.Targets;

/// <summary>
/// Transactions as JSON, as the gateway takes them. What is accepted is a message for Google's decoder, and its JSON
/// form is the same message again.
/// </summary>
internal sealed class JsonMessageTarget : FuzzTarget
{
    private const string Sample = """
        {"compare":[{"target":"VERSION","result":1,"key":"Zm9v","version":"0"},{"key":"YS1f","value":"_-8="}],
         "success":[{"requestPut":{"key":"YQ==","value":"MQ","lease":-5}},
                    {"request_range":{"key":"Zm9v","limit":"1e2"}}],
         "failure":[{"request_txn":{"success":[{"request_delete_range":{"key":"Zm9v","prev_kv":true}}]}}],"x":null}
        """;

    private static readonly MessageSchema Txn = ApiSchema.Etcd.Of("/etcdserverpb.KV/Txn").Request;

    public override string Name => "json-message";

    public override int SmokeInputs => 12_500;

    public override Func<bool> Prepare(FuzzInput input)
    {
        byte[] json = input.Parts[0];
        return () =>
        {
            if (Read(json) is not { } message)
            {
                return false;
            }

            TxnRequest first = TxnRequest.Parser.ParseFrom(message);
            TxnRequest? second = Read(Write(message)) is { } again ? TxnRequest.Parser.ParseFrom(again) : null;
            FuzzViolationException.Require(first.Equals(second), "another message after a round trip");
            return true;
        };
    }

    protected override IReadOnlyList<FuzzInput> CreateCorpus() => [new FuzzInput(Encoding.UTF8.GetBytes(Sample))];

    private static byte[]? Read(byte[] json)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(json);
            var message = new ProtoBuffer();
            JsonToMessage.Write(document.RootElement, Txn, message);
            return message.Written.ToArray();
        }
        catch (Exception exception) when (exception is JsonException or FormatException or InvalidOperationException)
        {
            return null;
        }
    }

    private static byte[] Write(byte[] message)
    {
        using var stream = new MemoryStream();
        using (var json = new Utf8JsonWriter(stream, new JsonWriterOptions { SkipValidation = true }))
        {
            MessageToJson.Write(message, Txn, json);
        }

        return stream.ToArray();
    }
}
