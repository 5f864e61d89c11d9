using System.Text;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.Fuzz.Driver;

namespace Keelson.Fuzz.Targets;

/// <summary>The Accept header.</summary>
internal sealed class AcceptTarget : FuzzTarget
{
    private static readonly string[] Samples =
    [
        "application/json;as=Table;v=v1;g=meta.k8s.io,application/json;as=Table;v=v1beta1;g=meta.k8s.io,*/*",
        "application/vnd.kubernetes.protobuf;q=0.5, application/yaml ; q=0.1, */*;q=0",
        "application/vnd.kubernetes.protobuf;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io;stream=watch",
        "*/*",
        "",
    ];

    private readonly Negotiation _negotiation = new(TimeProvider.System);

    public override string Name => "accept";

    public override int SmokeInputs => 37_500;

    public override Func<bool> Prepare(FuzzInput input)
    {
        string accept = Encoding.Latin1.GetString(input.Parts[0]);
        return () =>
        {
            FuzzViolationException.Require(
                Negotiation.Types.Contains(Negotiation.ChooseType(accept)), "a type that is not offered");
            ApiResult<Serializer> chosen = _negotiation.Choose(accept, isStream: false, "");
            _ = _negotiation.Choose(accept, isStream: true, "Metadata");
            FuzzViolationException.Require(chosen.IsOK || chosen.Error.Code == 406, "another error");
            return chosen.IsOK;
        };
    }

    protected override IReadOnlyList<FuzzInput> CreateCorpus() =>
        [.. Samples.Select(text => new FuzzInput(Encoding.Latin1.GetBytes(text)))];
}
