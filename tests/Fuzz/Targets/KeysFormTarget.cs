using System.Text;
using Keelson.EtcdServer.KeysV2;
using Keelson.EtcdServer.KeysV2.Nodes;
using Keelson.Fuzz.Driver;

namespace Keelson.Fuzz.Targets;

/// <summary>Paths and parameters of etcd's v2 API.</summary>
internal sealed class KeysFormTarget : FuzzTarget
{
    private static readonly (string Path, string Query, string Body)[] Samples =
    [
        ("/a/b%2Fc/../_d", "recursive=true&sorted=1&wait=T&waitIndex=7", ""),
        ("/a", "prevExist=true&prevIndex=18446744073709551615", "value=a+b%21&ttl=60&dir=false"),
        ("/%E2%82%AC//", "", "refresh=true&ttl=5&prevValue=%ff"),
        ("/", "a=1&&=&x", "value"),
    ];

    public override string Name => "keysform";

    public override int SmokeInputs => 50_000;

    public override Func<bool> Prepare(FuzzInput input) => () =>
    {
        var form = FormFields.Read(input.Parts[2], input.Parts[1]);
        if (!PercentEncoding.TryDecode(input.Parts[0], out byte[] path, out string fault, plusIsSpace: false))
        {
            FuzzViolationException.Require(fault.Length > 0, "refused without a reason");
            return false;
        }

        (V2Request? request, V2Error? error) = V2RequestReader.Read(
            V2Method.Get, Encoding.UTF8.GetString(path), form);
        V2Request? write = V2RequestReader.Read(V2Method.Put, Encoding.UTF8.GetString(path), form).Request;
        FuzzViolationException.Require(request is null != error is null, "neither a request nor an error, or both");
        if (request is null)
        {
            return false;
        }

        string clean = request.Path;
        FuzzViolationException.Require(V2NodePath.Clean(clean) == clean, "a path that is not clean");
        FuzzViolationException.Require(
            V2NodePath.NamesOf(clean).All(static name => name.Length > 0 && name is not ("." or "..")), "a bad name");
        FuzzViolationException.Require(write is null == request.IsWait, "a write that waits, or is refused for it");
        return true;
    };

    protected override IReadOnlyList<FuzzInput> CreateCorpus() =>
        [.. Samples.Select(static sample => new FuzzInput(
        [
            Encoding.UTF8.GetBytes(sample.Path), Encoding.UTF8.GetBytes(sample.Query),
            Encoding.UTF8.GetBytes(sample.Body),
        ]))];
}
