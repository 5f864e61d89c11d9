using Keelson.Base.Codec;
using Keelson.Fuzz.Driver;
using Keelson.Objects;
using Keelson.Objects.Json;

namespace Keelson.Fuzz.Targets;

/// <summary>Objects in protobuf.</summary>
internal sealed class ProtobufBodyTarget : FuzzTarget
{
    public override string Name => "protobufbody";

    public override int SmokeInputs => 5000;

    /// <summary>As of <see cref="JsonBodyTarget"/>.</summary>
    public override long AllocatedBytesMax(FuzzInput input) => 16 * base.AllocatedBytesMax(input);

    public override Func<bool> Prepare(FuzzInput input)
    {
        byte[] body = input.Parts[0];
        return () =>
        {
            try
            {
                ReadOnlySpan<byte> message = ObjectProtobuf.Open(body, out TypeMeta type);
                return ObjectCheck.Run((KubernetesObject)ObjectProtobuf.Read(KindSample.KindOf(type), message));
            }
            catch (ObjectFormatException)
            {
                return false;
            }
        };
    }

    protected override IReadOnlyList<FuzzInput> CreateCorpus() =>
    [
        .. KindSample.All.Select(json =>
        {
            var output = new ProtoBuffer();
            ObjectProtobuf.Write(output, KindSample.Read(json));
            return new FuzzInput(output.Written.ToArray());
        }),
    ];
}
