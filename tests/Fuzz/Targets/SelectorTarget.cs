using System.Text;
using Keelson.ApiServer.WatchCache;
using Keelson.Fuzz.Driver;
using Keelson.Objects.CoreV1;

namespace Keelson.Fuzz.Targets;

/// <summary>Label and field selectors.</summary>
internal sealed class SelectorTarget : FuzzTarget
{
    private static readonly (string Labels, string Fields)[] Samples =
    [
        ("app=web,tier in (front, back),!old", "metadata.name=web,status.phase!=Failed"),
        ("example.com/a==b,x notin (y,z),size>3,size<10,there", "spec.nodeName=n1"),
        ("a!=b,c in ()", "metadata.namespace==default,metadata.name=a\\,b\\=c\\\\"),
        ("", ""),
    ];

    public override string Name => "selector";

    public override int SmokeInputs => 25_000;

    public override Func<bool> Prepare(FuzzInput input)
    {
        string labels = Encoding.UTF8.GetString(input.Parts[0]);
        string fields = Encoding.UTF8.GetString(input.Parts[1]);
        return () =>
        {
            try
            {
                _ = SelectionPredicate.Parse(Pod.Definition, labels, fields).Name;
                return true;
            }
            catch (FormatException)
            {
                return false;
            }
        };
    }

    protected override IReadOnlyList<FuzzInput> CreateCorpus() =>
    [
        .. Samples.Select(sample => new FuzzInput(
            [Encoding.UTF8.GetBytes(sample.Labels), Encoding.UTF8.GetBytes(sample.Fields)])),
    ];
}
