namespace Keelson.Store;

/// <summary>Conditions on the first parts of keys that are tuples. The other parts then decide the order.</summary>
public static class CollectionQueryExtensions
{
    /// <summary>The items whose key has this first part.</summary>
    public static CollectionQuery<T, (T1, T2)> WithFirst<T, T1, T2>(
        this CollectionQuery<T, (T1, T2)> query, T1 first) => query.WithParts(first);

    /// <summary>The items whose key has this first part.</summary>
    public static CollectionQuery<T, (T1, T2, T3)> WithFirst<T, T1, T2, T3>(
        this CollectionQuery<T, (T1, T2, T3)> query, T1 first) => query.WithParts(first);

    /// <summary>The items whose key has these first two parts.</summary>
    public static CollectionQuery<T, (T1, T2, T3)> WithFirst<T, T1, T2, T3>(
        this CollectionQuery<T, (T1, T2, T3)> query, T1 first, T2 second) => query.WithParts((first, second));

    /// <summary>The items whose key has this first part.</summary>
    public static CollectionQuery<T, (T1, T2, T3, T4)> WithFirst<T, T1, T2, T3, T4>(
        this CollectionQuery<T, (T1, T2, T3, T4)> query, T1 first) => query.WithParts(first);

    /// <summary>The items whose key has these first two parts.</summary>
    public static CollectionQuery<T, (T1, T2, T3, T4)> WithFirst<T, T1, T2, T3, T4>(
        this CollectionQuery<T, (T1, T2, T3, T4)> query, T1 first, T2 second) => query.WithParts((first, second));

    /// <summary>The items whose key has these first three parts.</summary>
    public static CollectionQuery<T, (T1, T2, T3, T4)> WithFirst<T, T1, T2, T3, T4>(
        this CollectionQuery<T, (T1, T2, T3, T4)> query, T1 first, T2 second, T3 third) =>
        query.WithParts((first, second, third));

    /// <summary>The items whose key has this first part, in an index that leaves items out.</summary>
    public static CollectionQuery<T, (T1, T2)?> WithFirst<T, T1, T2>(
        this CollectionQuery<T, (T1, T2)?> query, T1 first) => query.WithParts(first);

    /// <summary>The items whose key has this first part, in an index that leaves items out.</summary>
    public static CollectionQuery<T, (T1, T2, T3)?> WithFirst<T, T1, T2, T3>(
        this CollectionQuery<T, (T1, T2, T3)?> query, T1 first) => query.WithParts(first);

    /// <summary>The items whose key has these first two parts, in an index that leaves items out.</summary>
    public static CollectionQuery<T, (T1, T2, T3)?> WithFirst<T, T1, T2, T3>(
        this CollectionQuery<T, (T1, T2, T3)?> query, T1 first, T2 second) => query.WithParts((first, second));

    /// <summary>The items whose key has this first part, in an index that leaves items out.</summary>
    public static CollectionQuery<T, (T1, T2, T3, T4)?> WithFirst<T, T1, T2, T3, T4>(
        this CollectionQuery<T, (T1, T2, T3, T4)?> query, T1 first) => query.WithParts(first);

    /// <summary>The items whose key has these first two parts, in an index that leaves items out.</summary>
    public static CollectionQuery<T, (T1, T2, T3, T4)?> WithFirst<T, T1, T2, T3, T4>(
        this CollectionQuery<T, (T1, T2, T3, T4)?> query, T1 first, T2 second) => query.WithParts((first, second));

    /// <summary>The items whose key has these first three parts, in an index that leaves items out.</summary>
    public static CollectionQuery<T, (T1, T2, T3, T4)?> WithFirst<T, T1, T2, T3, T4>(
        this CollectionQuery<T, (T1, T2, T3, T4)?> query, T1 first, T2 second, T3 third) =>
        query.WithParts((first, second, third));
}
