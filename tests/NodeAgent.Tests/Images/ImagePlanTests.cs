using Keelson.NodeAgent.Images;
using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Tests.Images;

/// <summary>Goal: images go in the order in which they are missed least.</summary>
public sealed class ImagePlanTests
{
    private static readonly RuntimeImage[] Images =
        [Pulled("old"), Pulled("used"), Pulled("new"), Pulled("never"), Pulled("pause") with { IsPinned = true }];

    [Test]
    public void LongestUnused_GoesFirst_AndYoungOnesStay()
    {
        DateTimeOffset start = TestPods.Start;
        Dictionary<string, ImageAge> ages = ImagePlan.Observe(
            new Dictionary<string, ImageAge>(),
            Images.Where(static image => image.Id != "new"),
            Set("old", "used"),
            start);
        ages = ImagePlan.Observe(ages, Images, Set("used"), start.AddMinutes(1));
        Assert.That(Choose(ages, start.AddMinutes(1)), Is.Empty);
        ages = ImagePlan.Observe(ages, Images, Set("used"), start.AddMinutes(2));
        Assert.That(Choose(ages, start.AddMinutes(2)), Is.EqualTo("never,old"));
        ages = ImagePlan.Observe(ages, Images, Set(), start.AddMinutes(3));
        Assert.That(Choose(ages, start.AddMinutes(3)), Is.EqualTo("never,new,old,used"));
    }

    private static RuntimeImage Pulled(string name) => new(name) { Names = [$"{name}@sha256:1"] };

    private static HashSet<string> Set(params string[] names) => [.. names];

    private static string Choose(Dictionary<string, ImageAge> ages, DateTimeOffset now) => string.Join(
        ',', ImagePlan.Choose(Images, ages, TimeSpan.FromMinutes(2), now).Select(static image => image.Id));
}
