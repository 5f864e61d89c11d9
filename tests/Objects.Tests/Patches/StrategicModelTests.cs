using Keelson.Objects.Patches;

namespace Keelson.Objects.Tests.Patches;

/// <summary>
/// Goal: a patch that kubectl computes has the intended result, for all kinds. For two random documents, the first one
/// patched with their difference must equal the second.
/// </summary>
public sealed class StrategicModelTests
{
    private const int DocumentsPerKind = 100;
    private const int Depth = 6;

    [TestCaseSource(typeof(Scheme), nameof(Scheme.Kinds))]
    public void Apply_PatchBetweenTwoDocuments_MakesOneOfTheOther(KindDescription kind)
    {
        for (int seed = 0; seed < DocumentsPerKind; seed++)
        {
            DocumentObject before = new DocumentGenerator(seed).Object(kind.Table, Depth);
            DocumentObject after = new DocumentGenerator(seed + DocumentsPerKind).Object(kind.Table, Depth);
            DocumentNode patch = Documents.Clone(StrategicDiff.Between(before, after, new PatchSchema(kind.Table)));
            string[] texts = [Documents.Write(before), Documents.Write(patch)];
            DocumentObject patched = StrategicMergePatch.Apply(before, (DocumentObject)patch, kind.Table);
            Assert.That(patched.DeepEquals(after), Is.True, () =>
                $"seed {seed}\nbefore   {texts[0]}\npatch    {texts[1]}\n"
                + $"expected {Documents.Write(after)}\nfound    {Documents.Write(patched)}");
        }
    }
}
