using System.Text;
using System.Text.Json;
using Keelson.ApiServer.Serializers;
using Keelson.Base.Codec;
using Keelson.Fuzz.Driver;
using Keelson.Objects.Json;

namespace Keelson.Fuzz.Targets;

/// <summary>Converts YAML to JSON; the result must be valid JSON.</summary>
internal sealed class YamlBodyTarget : FuzzTarget
{
    private const string Plain =
        """
        apiVersion: v1
        kind: ConfigMap
        metadata: {name: settings, labels: {app: web, "tier": 'front'}}
        data:
          text: |
            line
              indented
          folded: >-
            one
            two
          numbers: [1, -2, 0x1F, 0o17, 0644, 1_000, 1.5e3, .5, +7, 0b101]
          words: [yes, no, on, ~, null, "yes", y]
        ---
        other: document
        """;

    private const string Aliases =
        """
        base: &base {a: 1, b: [x, y]}
        copy: *base
        merged:
          <<: *base
          b: &list [*base, *base]
        all:
          <<: [*base, {c: 3}]
          d: *list
        """;

    /// <summary>Each level multiplies the size by nine.</summary>
    private const string Growing =
        """
        a: &a [x, x, x, x, x, x, x, x, x]
        b: &b [*a, *a, *a, *a, *a, *a, *a, *a, *a]
        c: &c [*b, *b, *b, *b, *b, *b, *b, *b, *b]
        d: [*c, *c]
        """;

    public override string Name => "yamlbody";

    public override int SmokeInputs => 3750;

    /// <summary>
    /// Because of aliases the memory is not proportional to the input; the converter has its own limit.
    /// </summary>
    public override long AllocatedBytesMax(FuzzInput input) => 64L << 20;

    public override Func<bool> Prepare(FuzzInput input)
    {
        byte[] body = input.Parts[0];
        return () =>
        {
            var json = new PooledBuffer();
            try
            {
                YamlReader.CopyTo(new JsonWriter(json), body);
            }
            catch (ObjectFormatException)
            {
                return false;
            }

            // Throws if the result is invalid.
            JsonDocument.Parse(json.WrittenMemory, new JsonDocumentOptions { MaxDepth = 1001 }).Dispose();
            json.Release();
            return true;
        };
    }

    protected override IReadOnlyList<FuzzInput> CreateCorpus() =>
    [
        .. KindSample.All.Concat([Plain, Aliases, Growing]).Select(
            text => new FuzzInput(Encoding.UTF8.GetBytes(text))),
    ];
}
