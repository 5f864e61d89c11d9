namespace Keelson.Bench.Embedded.Cases;

/// <summary>A store that answers wrongly is not measured.</summary>
internal static class ResultCheck
{
    public static void Require(bool isRight)
    {
        if (!isRight)
        {
            throw new InvalidDataException("the store does not return what was written");
        }
    }
}
