namespace Keelson.Objects.Tests;

/// <summary>Goal: image names are judged as container runtimes judge them.</summary>
public sealed class ImageNamesTests
{
    [TestCase("nginx", true)]
    [TestCase("Registry.example:5000/a__b/c-d.e:V1_2", true)]
    [TestCase("[::1]:5000/a@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef", true)]
    [TestCase("localhost/Upper:1", false)]
    [TestCase("a b", false)]
    [TestCase("nginx:", false)]
    public void ImageName_FollowsTheGrammar(string image, bool isValid) =>
        Assert.That(ImageNames.Validate(image) is null, Is.EqualTo(isValid));
}
